# For Dependabot, which skips the images that build arguments name. BaseImagesTest fails until the Dockerfile's defaults match these.
# Stages like these in the Dockerfile would make Docker's legacy builder pull them, even where other images are named.
FROM maven:3.10-eclipse-temurin-25 AS BUILD_IMAGE
FROM eclipse-temurin:25-jre AS BASE_IMAGE
