# The lag of groups, as their coordinator measures it for the metrics.
api 32180 DescribeLag versions 0 flexible 0+ forCommands

request
  groupIds  []string
  topic     string           # empty for all topics
  ofOthers  bool tag 0       # instead, for each partition of the topic, the lowest offset of the broker's other groups, except share groups

response
  errorCode   int16
  partitions  []Partition    # those whose leader answered, in the topics that the sender may describe
    groupId       string     # empty with ofOthers, since the sender may have no right on that group
    topic         string
    partition     int32
    offset        int64      # the committed offset, or a share group's start offset; -1 if there is none
    firstOffset   int64      # of the first unread record, or the end; -1 if unknown
    startOffset   int64
    stableOffset  int64
    endOffset     int64
    records       int64      # the lag; -1 if unknown
    ageMs         int64      # of the first unread record; -1 if there is none
  ofOthers    bool tag 0     # false from a release that ignores the request's field
