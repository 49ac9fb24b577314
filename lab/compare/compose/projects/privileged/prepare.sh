[ "$SIDE" = Waggle ] || docker run --rm --privileged "$BUSYBOX" true || {
  echo "this machine allows no privileged container"
  exit 77
}
