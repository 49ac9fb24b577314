FROM busybox-of-this-machine:1
COPY stand-in /bin/
ENV PATH=/bin FROM_IMAGE=image
ENTRYPOINT ["stand-in"]
CMD ["command", "of", "image"]
