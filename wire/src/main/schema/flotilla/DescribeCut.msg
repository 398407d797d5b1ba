# Chooses the last cut that a cluster took at or before a time, and describes it. Changes nothing. Answered by the metadata leader.
# A restore to a time begins here, and passes the answer's cutMs to its other requests. The answer needs format version 10, so no broker
# that would skip their tagged fields can get them.
# Another cluster's cuts need ALTER on the cluster. Otherwise the answer has only the topics that the sender may DESCRIBE, and a group's
# offsets need DESCRIBE on the group, on all topics in which it had offsets, and on its state topics.
api 32144 DescribeCut versions 0 flexible 0+ forCommands onController
request
  clusterId          string        # empty for this cluster
  backupId           uuid          # ignored with an empty clusterId
  untilMs            int64
  acceptOld          bool          # without it, an old cut is a POLICY_VIOLATION
  groups             []string      # whose offsets to return
response
  errorCode          int16         # INVALID_REQUEST if the store has no such cut
  errorMessage       string? = null
  clusterId          string
  backupId           uuid
  cutMs              int64         # when the cut was taken
  old                bool          # it is over two intervals older than untilMs
  topics             []Topic       # as they were then, also those that were deleted since
    name             string
    topicId          uuid
    partitions       int32
    covered          bool          # false for a mirror and an unsaved topic, which cannot return to the cut
    mirror           bool
    startOffsets     []int64       # the log starts, by partition; empty unless it is covered
    stableOffsets    []int64       # likewise, the last stable offsets
  offsets            []Offset      # committed at the cut, in those topics
    group            string
    topicId          uuid
    partition        int32
    offset           int64
    metadata         string
    shared           bool          # the start offset of a share group
  warnings           []string      # in words for the operator
  progress           string tag 30 # as in RestoreTopic
