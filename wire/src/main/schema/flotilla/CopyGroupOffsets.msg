# The metadata leader gives a group coordinator the offsets that groups have at the source of a mirror link. Format version 4.
api 32083 CopyGroupOffsets versions 0 flexible 0+
request
  groups          []Group
    groupId       string
    offsets       []Offset
      topicId     uuid           # of the mirror
      partition   int32
      offset      int64
      metadata    string
response
  errorCode       int16
  groupErrors     []int16        # one for each group; NON_EMPTY_GROUP if this cluster uses the group itself
