# Snapshots of the cluster metadata, which stand in the metadata log itself. See docs/internals/storage.md.

# One of the consecutive records that hold a snapshot. Their data, joined, is a ClusterSnapshot.
data ClusterSnapshotPartRecord versions 0 flexible 0+
  index         int32      # from 0
  count         int32      # of all parts; a snapshot that lacks a part is ignored
  data          bytes

# The metadata records that, replayed in this order into empty metadata, give the state just before the first part.
data ClusterSnapshot versions 0 flexible 0+
  entries       []Entry
    offset      int64      # the offset to replay the record at; it matters where the state stores it
    key         bytes
    value       bytes

# The records below occur only as entries of a snapshot. They restate what took several records to build.

# A broker's log directories, present and past. See broker.metadata.Disks.
data ClusterDisksStateRecord versions 0 flexible 0+
  brokerId      int32
  lost          int64
  present       []Present
    id          uuid
    since       int64
    sinceBefore int64
    leftBefore  int64
  away          []Away
    id          uuid
    since       int64
    left        int64

# A topic with the assignments of its partitions, in order from 0. See broker.metadata.Assignment.
data ClusterTopicStateRecord versions 0 flexible 0+
  name          string
  topicId       uuid
  partitions    []Partition
    replicas    []int32
    offset      int64
    history     History?   # null for a partition that still has its first assignment
      adding    []int32
      removing  []int32
      leaving   []int32
      reachedReplicas []int32
      reachedOffset int64
      reachedUntil int64
      foundingReplicas []int32
      foundingOffset int64
      faithful  []int32
      recoveryTerm int32 tag 0

# A topic that the record at the entry's offset deleted.
data ClusterDeletedTopicRecord versions 0 flexible 0+
  topicId       uuid
