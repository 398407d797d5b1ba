# What a group's coordinator has seen of its rebalances and commits. Needs DESCRIBE on the group. Times are in milliseconds
# since the epoch, by the coordinator's clock. An unknown group has an empty history.
api 32190 DescribeGroupHistory versions 0 flexible 0+ forCommands
request
  groupId           string
response
  errorCode         int16
  nowMs             int64
  watchedSinceMs    int64        # the coordinator knows of no rebalance before this time
  emptySinceMs      int64        # when the last member left; 0 if the group has members, or never had any
  commitIntervalMs  int64        # between the last two commits of the partition that was committed last; 0 if unknown
  rebalanceCount    int64        # since watchedSinceMs
  rebalances        []Rebalance  # the last ten, oldest first
    timeMs          int64
    cause           string       # the name of a RebalanceCause
    memberId        string       # these three are empty if no member caused it
    clientId        string
    clientHost      string
    reason          string       # the client's own text (KIP-800) or the coordinator's, shortened; may be empty
    joinedMs        int64        # when that member joined; 0 if before the coordinator took over
    pollIntervalMs  int32        # its rebalance timeout, which consumers set to max.poll.interval.ms; 0 if it has none
    members         int32        # how many the group had afterwards
  commits           []Topic      # only topics that the caller may describe
    name            string
    partitions      []Partition
      partition     int32
      timeMs        int64        # of the last commit, which may have repeated the offset
      advance       int32 tag 0  # how far that commit moved the offset forward
      intervalMs    int32 tag 1  # since the commit before it; 0 if unknown
