# The metadata leader gives a group coordinator the offsets that groups have at the source of a mirror link. Format version 4.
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
    promoted      []Position tag 0   # its offsets in promoted topics, which are only compared. Since format version 5
      topicId     uuid
      partition   int32
      offset      int64
    active        bool tag 1     # it has members at the source. Since format version 5
    share         bool tag 9     # create it as a share group, unless it exists. It has no offsets. Since format version 8
response
  errorCode       int16
  groupErrors     []int16        # one for each group; NON_EMPTY_GROUP if this cluster uses the group itself
  aheadGroups     []string tag 0 # those that have committed at the source what this cluster no longer copies. Since format version 5
