# What a cluster saves in the object store so that another can restore its tiered topics; see docs/internals/tiered-formats.md.

data SavedTopic versions 0 flexible 0+
  name               string
  partitions         int32
  replicationFactor  int16
  configs            []Config      # the topic's own
    name             string
    value            string
  retentionMs        int64         # in effect, also if it is the brokers' default
  retentionBytes     int64
  savedMs            int64

# The committed offsets in tiered topics of the groups of one partition of __consumer_offsets.
data SavedOffsets versions 0 flexible 0+
  offsets            []Offset
    group            string
    topicId          uuid
    partition        int32
    offset           int64
    metadata         string
