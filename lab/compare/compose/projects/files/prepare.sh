umask 022
mkdir site data
echo plain | tee plain private site/page data/rows >/dev/null
printf '#!/bin/sh\necho program\n' >program
chmod 600 private
chmod 755 program
touch empty
