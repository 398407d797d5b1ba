# Where groups start in partitions without an offset; see docs/internals/positions.md. All of this waits for format version 10.

# A record of __consumer_offsets with the key type 10001.
data TopicStartKey versions 0
  group  string
  topic  string

data TopicStartValue versions 0 flexible 0+
  topicId           uuid     # zero while the topic does not exist
  changedMs         int64
  repeated          bool     # the group has kept starts that a crashed member had fetched
  runs              []Run    # ascending from partition 0. Each lasts until the next, and the last has no end
    firstPartition  int32
    kind            int8     # 0: at the offset; 1: the reset policy decides; 2: the leader has yet to answer
    offset          int64    # of kind 0
    term            int32    # of kind 2, packed as an offset's partitionTerm

# A record of __consumer_offsets with the key type 10002 and a GroupMetadataKey.
data LastJoinValue versions 0 flexible 0+
  metadataOffset  int64      # the end of the cluster metadata when the group's newest member joined

# A record of __consumer_offsets with the key type 10003 and a GroupMetadataKey: the starts that members have fetched, in a group
# that has committed nothing.
data HandedStartsValue versions 0 flexible 0+
  topics        []Topic
    name        string
    partitions  bytes        # a bit for each, the lowest first

# Asks a share group's coordinator where the group starts if it has no state yet.
api 32069 DescribeQueueStarts versions 0 flexible 0+
request
  groupId      string
  partitions   []Partition? = null   # COORDINATOR_LOAD_IN_PROGRESS until their starts are known. Null lists all known starts
    topicId    uuid
    partition  int32
response
  errorCode    int16
  starts       []Start               # share.auto.offset.reset decides in the other partitions
    topicId    uuid
    partition  int32
    offset     int64
