ARG STAND_IN
FROM $STAND_IN
RUN mkdir /state && touch /state/of-image && chown app /state && cp -a /state /copied
VOLUME /state
