ARG STAND_IN
FROM $STAND_IN
HEALTHCHECK --interval=1h --retries=20 CMD true
