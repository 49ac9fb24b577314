[ "$SIDE" = Compose ] && driver=bridge || driver=overlay
docker network create --driver $driver networks-outer
