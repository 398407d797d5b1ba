# Creates or replaces a mirror link. Its address and credentials are broker properties.
data ClusterMirrorLinkRecord versions 0 flexible 0+
  name            string
  sourceClusterId string
  topics          string       # a regular expression for whole names
  groups          string?      # likewise; null copies no group offsets
  acls            bool
  bytesPerSecond  int64        # for each broker; -1 for no limit
  paused          bool
  retiredTopics   []string     # the link never copies these: deleted promoted topics, and topics that a return took to the source
  followed        bool tag 0   # a trial is on: `mirror return --follow` must keep the source current
  returnProblem   string? = null tag 1   # why it does not, for the next metadata leader
  topicsToClose   []uuid tag 2 # mirrors that failed over while the source was away, until the link has closed their sources. Since format version 9

# Deletes a link. Its mirror topics keep their records and their stage.
data ClusterMirrorLinkRemovalRecord versions 0 flexible 0+
  name            string

# Makes a topic a mirror, or changes its stage. For a new topic, it precedes the topic's record in one batch.
data ClusterMirrorTopicRecord versions 0 flexible 0+
  topicId         uuid
  link            string
  sourceClusterId string
  sourceTopicId   uuid         # zero if the source has no topic ids
  generation      int32        # from 1; rises each time that the topic becomes a mirror
  stage           int8         # 0 mirroring, 1 draining (promotion waits for the source), 2 opening (leaders open it), 3 promoted
  partitions      int32        # how many are mirrors; later ones of a promoted topic are ordinary
  adoptedAt       []int64      # for an existing topic, the offset at which each partition must end; empty for a new one
  allowsSplitGroups bool tag 0 # its promotion goes on although a group has worked on both clusters
  held            bool tag 1   # it stays draining until an operator promotes it again
  cutMarks        []CutMark tag 2  # by partition, the source's cut up to which it is released; empty without one. Since format version 10
    startOffset   int64
    stableOffset  int64
    endOffset     int64
  cutMs           int64 tag 3  # when the link asked for that cut
  cutReached      bool tag 4   # all mirrors of the link have that cut, so a failover can end there
  cutOffsets      bytes? = null tag 5  # the groups' offsets in this topic at a reached cut; see PackedOffsets
