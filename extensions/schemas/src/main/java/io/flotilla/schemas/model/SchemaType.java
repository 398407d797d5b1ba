package io.flotilla.schemas.model;

/** A schema's format, named as in the registry's API. */
public enum SchemaType {
    AVRO,
    PROTOBUF,
    JSON
}
