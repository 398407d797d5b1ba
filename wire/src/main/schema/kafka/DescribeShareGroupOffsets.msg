# The start offsets of share groups (KIP-932). 1 adds the lag (KIP-1226).
api 90 DescribeShareGroupOffsets versions 0-1 flexible 0+

request
  groups          []Group
    groupId       string
    topics        []Topic?   # null for all
      topicName   string
      partitions  []int32
  includeStates   bool tag 10000   # Flotilla's own, for mirror links

response
  throttleTimeMs        int32
  groups                []Group
    groupId             string
    topics              []Topic
      topicName         string
      topicId           uuid
      partitions        []Partition
        partitionIndex  int32
        startOffset     int64
        leaderEpoch     int32
        lag             int64    1+ = -1 ignorable
        errorCode       int16
        errorMessage    string?     = null
        state           bytes?      = null tag 10000   # a ShareSnapshotValue with the finished records and delivery counts; only with includeStates
    errorCode           int16
    errorMessage        string?     = null
