# The records of __consumer_offsets. Key and value are each preceded by an int16: before a key, its type, which is 0
# or 1 for a committed offset and 2 for a group; before a value, its version. A null value removes what the key names.
data OffsetCommitKey versions 0
  group      string
  topic      string
  partition  int32

# Progress of a group in a partition. Only version 1 has an expiry of its own.
data OffsetCommitValue versions 0-4 flexible 4+
  offset           int64
  leaderEpoch      int32   3+ = -1 ignorable
  metadata         string
  commitTimestamp  int64
  expireTimestamp  int64   1  = -1 ignorable
  topicId          uuid    4+ tag 0 ignorable
  copyRound        int64   4+ tag 10000 ignorable   # the round in which a mirror link wrote it, or 0; not in Kafka
  handover         int64   4+ = -1 tag 10001 ignorable   # the last offset that a link copied before a client committed here; not in Kafka
  replaced         int64   4+ = -1 tag 10002 ignorable   # the offset before the seek of a paused group that wrote this one; not in Kafka
  safeOffset       int64   4+ = -1 tag 10003 ignorable   # of a copied offset: where a failover resumes, if that is earlier; not in Kafka
  safeMetadata     string  4+ tag 10004 ignorable   # what the group committed with that offset; not in Kafka
  partitionTerm    int32   4+ tag 10005 ignorable   # the partition's term when the offset was stored; negated if it had no leader; or 0; not in Kafka
  topicPartitions  int32   4+ tag 10006 ignorable   # the topic's partition count at the group's first offset there, or 0; not in Kafka

data GroupMetadataKey versions 0
  group  string

# A classic group as of its last completed rebalance.
data GroupMetadataValue versions 0-4 flexible 4+
  protocolType           string
  generation             int32
  protocol               string?
  leader                 string?
  currentStateTimestamp  int64     2+ = -1 ignorable
  members                []Member
    memberId             string
    groupInstanceId      string?   3+ = null ignorable
    clientId             string
    clientHost           string
    rebalanceTimeout     int32     1+ = -1 ignorable
    sessionTimeout       int32
    subscription         bytes
    assignment           bytes
  paused                 bool      4+ tag 10000 ignorable   # a pause emptied the assignments; not in Kafka
