# A mirror link asks its source for a cut that begins after this request; see docs/internals/cuts.md. Format version 10.
# Answered by the metadata leader. Needs DESCRIBE on the cluster. Requests share cuts, and wait so that commits rarely pause.
api 32086 RequestCut versions 0 flexible 0+ forCommands onController
request
  withOffsets     bool
response
  errorCode       int16          # UNSUPPORTED_VERSION before format version 10; a retriable error if the cut is void
  errorMessage    string? = null
  topics          []Topic        # all but the internal ones that no link copies
    topicId       uuid
    name          string? = null # null unless the sender may DESCRIBE the topic
    marks         []Mark         # by partition; empty without that right, and for a mirror, whose transactions another cluster decides
      startOffset int64
      stableOffset int64
      endOffset   int64
      leaderEpoch int32
  offsets         bytes          # see PackedOffsets: those of the consumer groups and topics that the sender may DESCRIBE
