FROM 10.88.0.1:5000/busybox:1
COPY stand-in /bin/
ENV PATH=/bin FROM_IMAGE=image
ENTRYPOINT ["stand-in"]
CMD ["command", "of", "image"]
