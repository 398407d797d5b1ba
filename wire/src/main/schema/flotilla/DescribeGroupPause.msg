# Whether a group is paused, and what its pause still waits for. The broker first catches up with the cluster metadata,
# also if it then answers NOT_COORDINATOR. If it cannot, and knows of no pause, it answers COORDINATOR_NOT_AVAILABLE.
api 32160 DescribeGroupPause versions 0 flexible 0+ forCommands
request
  groupId        string
response
  errorCode      int16
  nowMs          int64      # the coordinator's time, since the epoch
  paused         bool       # by either setting
  indefinite     bool       # the setting `paused`
  obstacle       string     # why a pause cannot stop this group, as a clause; empty if it can
  busyMembers    []string   # the ids of the members that may still read; empty for a share group
  pendingOffsets bool       # an open transaction has committed offsets
  withoutPosition string tag 0   # a partition that a member holds, and in which a pause would make it skip records; empty if none
