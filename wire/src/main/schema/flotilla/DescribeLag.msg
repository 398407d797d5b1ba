# The lag of groups, as their coordinator measures it for the metrics.
api 32180 DescribeLag versions 0 flexible 0+ forCommands

request
  groupIds  []string
  topic     string           # empty for all topics

response
  errorCode   int16
  partitions  []Partition    # those whose leader answered, in the topics that the sender may describe
    groupId       string
    topic         string
    partition     int32
    offset        int64      # the committed offset, or a share group's start offset; -1 if there is none
    firstOffset   int64      # of the first unread record, or the end; -1 if unknown
    startOffset   int64
    stableOffset  int64
    endOffset     int64
    records       int64      # the lag; -1 if unknown
    ageMs         int64      # of the first unread record; -1 if there is none
