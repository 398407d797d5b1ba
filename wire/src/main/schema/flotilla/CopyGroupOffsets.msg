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
response
  errorCode       int16
  groupErrors     []int16        # one for each group; NON_EMPTY_GROUP if this cluster uses the group itself
