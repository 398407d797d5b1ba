# Requests between brokers to the share coordinator, which keeps a share group's state in __share_group_state. Format version 3.

# A partition's leader loads a share partition and becomes its only writer.
api 32060 ReadShareState versions 0 flexible 0+

request
  groupId      string
  topicId      uuid
  partition    int32
  leaderEpoch  int32
  create       bool    # if false, a missing state is GROUP_ID_NOT_FOUND

response
  errorCode  int16
  state      bytes   # a value of __share_group_state

# The writer replaces the state. A request may be repeated.
api 32061 WriteShareState versions 0 flexible 0+

request
  groupId    string
  topicId    uuid
  partition  int32
  state      bytes   # as it was read, with a snapshot epoch that each write raises by one

response
  errorCode  int16

# The group coordinator resets, deletes or only lists a group's offsets.
api 32062 ShareOffsets versions 0 flexible 0+

request
  groupId        string
  resets         []Reset
    topicId      uuid
    partition    int32
    startOffset  int64
  deletedTopics  []uuid
  deleteAll      bool

response
  errorCode        int16
  positions        []Position   # only if the request changes nothing
    topicId        uuid
    partition      int32
    startOffset    int64
    leaderEpoch    int32
    finishedCount  int64
