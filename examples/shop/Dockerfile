FROM node:26-alpine
WORKDIR /app
COPY *.ts ./
