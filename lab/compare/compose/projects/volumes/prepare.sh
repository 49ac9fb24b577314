mkdir "$HOST_FOLDER/kept" "$HOST_FOLDER/shown" "$HOST_FOLDER/bound"
docker volume create volumes-outer
