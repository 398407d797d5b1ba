# Requests between brokers to the share coordinator, which keeps a share group's state in __share_group_state.

# A partition's leader loads a share partition and becomes its only writer.
api 32060 ReadShareState versions 0 flexible 0+

request
  groupId      string
  topicId      uuid
  partition    int32
  leaderEpoch  int32
  create       bool    # if false, a missing state is GROUP_ID_NOT_FOUND
  startOffset  int64 = -1 tag 0   # for a created state; -1 leaves it to the leader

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
  copyRound      int64   tag 0   # of the mirror link that sends copies
  copies         []Copy  tag 1   # progress from the link's source. A request with copies has no other changes
    topicId      uuid
    partition    int32
    startOffset  int64           # of the safe state
    ifAbsent     bool            # it does not replace an earlier copy. A coordinator that reads newest ignores this beside it
    last         bool            # the mirror may open after this round
    safe         bytes? = null tag 0   # a ShareSnapshotValue; null if the start offset says all
    newest       bytes? = null tag 1   # a ShareSnapshotValue; null if it is the safe state
  withStates     bool    tag 2   # list each position's state too

response
  errorCode        int16
  positions        []Position   # only if the request changes nothing
    topicId        uuid
    partition      int32
    startOffset    int64
    leaderEpoch    int32
    finishedCount  int64
    state          bytes? = null tag 0   # a ShareSnapshotValue, if asked for
  usedTopics       []uuid tag 0   # they took no copies, because this cluster has used the group's state in them
  tookStates       bool tag 1     # always true; a link of release 0.8.0 warns without it
