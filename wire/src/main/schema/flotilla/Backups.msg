# What a cluster saves in the object store so that another can restore it; see docs/internals/tiered-formats.md.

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
  backupId           uuid  tag 0   # of its cluster; zero before format version 5
  deletedMs          int64 tag 1   # when the waiting time after its deletion began; 0 while it exists
  cleanupPolicy      string tag 2  # in effect; empty from older releases
  mirror             bool  tag 3   # a link decides its records. Since format version 10
  lagsByChoice       bool  tag 4   # it delays or stops its uploads, and cuts do not wait for them. Since format version 10
  stopped            bool  tag 20  # its backup was switched off, so only a rescue reads it

# The offsets in saved topics of the groups of one partition of __consumer_offsets or __share_group_state.
data SavedOffsets versions 0 flexible 0+
  offsets            []Offset
    group            string
    topicId          uuid
    partition        int32
    offset           int64
    metadata         string
    rewind           int64 tag 0   # how far a restore moves it back, because the store may lack the output for these offsets
    rewoundMetadata  string tag 1  # the metadata at that offset
  savedMs            int64 tag 0
  hasRewinds         bool  tag 1   # false from releases up to 0.4.0
  awaitsMarkers      bool  tag 2   # the rewinds also cover transactions whose markers are not saved
  position           int64 tag 3   # the coordinator's high watermark before it read them. Since format version 9
  starts             []Start tag 4 # where groups start in partitions without an offset; only in the folders of __consumer_offsets
    topicId          uuid
    runs             []int64       # see StartRuns
    shared           bool          # these are share groups
    groups           []string      # all that have these runs

# The part of the cluster metadata that does not depend on brokers.
data SavedCluster versions 0 flexible 0+
  savedMs            int64
  records            []Entry       # as in the metadata log
    key              bytes
    value            bytes
  topics             []Topic
    name             string
    topicId          uuid
    partitions       int32
    replicationFactor int16
    configs          []Config      # the topic's own
      name           string
      value          string
    saved            bool          # its records too
    lagsByChoice     bool  tag 0   # it delays or stops its uploads, and saved offsets do not wait for them
  offsetFolders      []string      # where its coordinators save
  leftOut            []string      # what else the cluster had, in words for the operator

# A moment at which every transaction had all of its commit markers or none; see docs/internals/cuts.md. Since format version 9.
data SavedCut versions 0 flexible 0+
  takenMs            int64
  freshUntilMs       int64         # a backup with records that were saved later is much newer than the cut
  keptUntilMs        int64         # until then, undo lists keep what trims and compaction take from the cut's records
  topics             []Topic       # all of that moment, except the coordinators'
    topicId          uuid
    covered          bool          # false for a mirror and an unsaved topic, which list no partitions and no offsets
    partitions       []Partition   # by number
      startOffset    int64
      stableOffset   int64         # each transaction that begins below it has its marker below endOffset
      endOffset      int64         # the high watermark
      term           int32         # of its leader
      transactional  bool          # a producer had written transactions to it
  offsets            []Offset      # of all groups
    group            string
    topicId          uuid
    partition        int32
    offset           int64
    metadata         string
    shared           bool          # the start offset of a share group
  positions          []Position tag 0  # of the coordinators that read those offsets
    folder           string        # where the coordinator saves its SavedOffsets
    highWatermark    int64         # after the read
