"""Writes the Parquet files of this directory, named after codec and page version: the rows of 100 raw records."""
import pyarrow as pa
import pyarrow.parquet as pq


def field(number, name, kind, nullable=True):
    return pa.field(name, kind, nullable, {"PARQUET:field_id": str(number)})


header = pa.struct([field(12, "key", pa.string(), False), field(13, "value", pa.binary())])
kafka = pa.struct([
    field(4, "partition", pa.int32(), False),
    field(5, "offset", pa.int64(), False),
    field(6, "timestamp", pa.timestamp("us", "UTC")),
    field(7, "raw_timestamp", pa.int64()),
    field(8, "key", pa.binary()),
    field(9, "headers", pa.list_(field(11, "element", header, False))),
    field(10, "schema_id", pa.string()),
])
schema = pa.schema([field(1, "_kafka", kafka, False), field(2, "_value", pa.binary()), field(3, "_error", pa.string())])
rows = [{"_kafka": {"partition": 0, "offset": i, "timestamp": 5000, "key": b"\7", "headers": []}, "_value": bytes(i)}
        for i in range(100)]
for codec, version in ("snappy", 1), ("snappy", 2), ("gzip", 1), ("lz4", 1), ("brotli", 1):
    pq.write_table(pa.Table.from_pylist(rows, schema), f"{codec}-v{version}.parquet", compression=codec,
                   data_page_version=f"{version}.0", use_dictionary=version == 1, store_schema=False)
