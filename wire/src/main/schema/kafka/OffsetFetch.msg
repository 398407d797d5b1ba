# Reads a group's progress; no topics (null, since 2) asks for all. 7 can refuse offsets that a transaction still
# decides on. 8 asks for many groups; before, the fields outside the list hold the only group. 10 knows topics by id.
api 9 OffsetFetch versions 1-10 flexible 6+

request
  groupId               string         1-7
  topics                []Topic?2-7    1-7  # null for all
    name                string
    partitionIndexes    []int32
  groups                []Group        8+
    groupId             string
    memberId            string?        9+  = null ignorable
    memberEpoch         int32          9+  = -1 ignorable
    topics              []GroupTopic?       # null for all
      name              string         8-9 ignorable
      topicId           uuid           10+ ignorable
      partitionIndexes  []int32
  requireStable         bool           7+
  startsAsRuns          bool           7+ tag 10000 ignorable   # Flotilla's own: a listing of all topics has no entry for each start

response
  throttleTimeMs              int32             3+  ignorable
  topics                      []Topic           1-7
    name                      string
    partitions                []Partition
      partitionIndex          int32
      committedOffset         int64
      committedLeaderEpoch    int32             5-7 = -1 ignorable
      metadata                string?
      errorCode               int16
    starts                    []int64           7 tag 10000 ignorable   # see StartRuns; only with startsAsRuns
  errorCode                   int16             2-7 ignorable
  groups                      []Group           8+
    groupId                   string
    topics                    []GroupTopic
      name                    string            8-9 ignorable
      topicId                 uuid              10+ ignorable
      partitions              []GroupPartition
        partitionIndex        int32
        committedOffset       int64
        committedLeaderEpoch  int32                 = -1
        metadata              string?
        errorCode             int16
      starts                  []int64           tag 10000   # as above
    errorCode                 int16
