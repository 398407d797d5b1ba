# Plans the moves that even out the cluster and, unless it is a dry run, has the balancer work until none is left, also where
# auto.replica.rebalance.enable is false. Answered by the metadata leader at once. Needs ALTER on the cluster.
api 32052 Rebalance versions 0 flexible 0+ forCommands onController
request
  dryRun           bool
  unpin            bool          # also move the partitions whose replicas a user chose, now and later
  maxMoves         int32 = 1000  # limits the list of moves, not the totals
response
  errorCode        int16
  errorMessage     string? = null
  replicaMoves     int32         # partitions that get another broker or log directory
  leaderMoves      int32         # partitions that only get another preferred leader or leader
  bytes            int64         # to copy
  moves            []Move
    topic          string        # empty if the caller may not describe the topic
    partition      int32
    replicas       []int32       # now, the preferred leader first
    target         []int32       # afterwards; the same brokers if only the leader moves
    bytes          int64         # to copy
    reason         string        # a few words, such as "rack" or "replica count"
