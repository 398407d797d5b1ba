# The metadata leader gives a group coordinator the offsets that groups have at the source of a mirror link.
api 32083 CopyGroupOffsets versions 0 flexible 0+
request
  round           int64          # positive; higher for each later round of a link, also across metadata leaders
  groups          []Group
    groupId       string
    offsets       []Offset
      topicId     uuid           # of the mirror
      partition   int32
      offset      int64
      metadata    string
      last        bool           # the mirror may open after this round
      safeOffset  int64 = -1 tag 0   # the mirrors have the output of all input before it; -1 for the offset itself
      safeMetadata string tag 1
    promoted      []Position tag 0   # its offsets in promoted topics, which are only compared
      topicId     uuid
      partition   int32
      offset      int64
    active        bool tag 1     # it has members at the source
    starts        []Start tag 2  # where it starts in partitions without an offset. Since format version 10
      topicId     uuid           # of the mirror
      runs        []int64        # see StartRuns
    atCut         bool tag 3     # a failover: these are the offsets of its cut, and replace only lower safe offsets. Since format version 10
    share         bool tag 9     # create it as a share group, unless it exists. It has no offsets
  rewinds         []Rewind tag 0   # a failover: all groups go back to their safe offsets in these mirrors
    topicId       uuid
    logStarts     []int64        # by partition; 0 if unknown
  newestQueues    []uuid tag 1   # a failover with the newest offsets: all queues take their newest state in these mirrors
response
  errorCode       int16
  groupErrors     []int16        # one for each group; NON_EMPTY_GROUP if this cluster uses the group itself
  aheadGroups     []string tag 0 # those that have committed at the source what this cluster no longer copies
  rewound         []int32 tag 1  # the partitions of __consumer_offsets whose groups this broker has rewound
  advanced        []int32 tag 2  # the partitions of __share_group_state whose queues this broker has given their newest state
