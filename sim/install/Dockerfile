# An image for the pods of `rejoin fuzz --on kubernetes`, for a rejoin that was built on Debian 12.
# It holds only the libraries: the master copies its own program to the shared volume.
#
#   docker build -t REGISTRY/rejoin-pod sim/install && docker push REGISTRY/rejoin-pod
#
# Add the packages that your system under test needs, such as python3.
FROM debian:12-slim
RUN apt-get update \
    && apt-get install -y --no-install-recommends libdw1 libfmt9 libre2-9 libsqlite3-0 libyaml-cpp0.7 \
        libarchive13 libacl1 libbz2-1.0 libicu72 liblz4-1 liblzma5 libnettle8 libxml2 libzstd1 zlib1g \
        libnghttp2-14 libssl3 libutf8proc2 libcmark-gfm0.29.0.gfm.6 libcmark-gfm-extensions0.29.0.gfm.6 \
    && rm -rf /var/lib/apt/lists/*
USER 65532:65532
