"""Prints rows of tables as JSON, with PyIceberg. Arguments: TABLE,TABLE... and the catalog's properties as NAME=VALUE."""
import json
import sys

from pyiceberg.catalog import load_catalog

catalog = load_catalog(**dict(argument.split("=", 1) for argument in sys.argv[2:]))
for topic in sys.argv[1].split(","):
    for row in catalog.load_table("flotilla." + topic).scan().to_arrow().to_pylist():
        kafka = row["_kafka"]
        print(json.dumps({
            "topic": topic, "partition": kafka["partition"], "offset": kafka["offset"],
            "timestamp": round(kafka["timestamp"].timestamp() * 1000), "key": kafka["key"] and kafka["key"].decode(),
            "trace": kafka["headers"][0]["value"].decode() if kafka["headers"] else None,
            "items": row.get("items"), "quantity": row.get("quantity"), "note": row.get("note"),
            "bytes": row["_value"] and row["_value"].decode(), "failed": row["_error"] is not None}))
