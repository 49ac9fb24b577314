services:
  db: { environment: [VERSION=2] }
  grows: { scale: 2 }
  removed: !reset null
  added: { image: "${STAND_IN}", restart: always }
