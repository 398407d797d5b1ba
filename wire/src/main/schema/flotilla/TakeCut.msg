# One step of a cut, which the metadata leader takes with the brokers that lead; see docs/internals/cuts.md. Format version 9.
api 32041 TakeCut versions 0 flexible 0+

request
  cutId            int64
  step             int8            # 0 hold commits, 1 read offsets, 2 mark logs, 3 release, 4 poll uploads, 5 the cut is saved;
                                   # since format version 10: 6 watch the commits, 7 ask the metadata leader for a last cut
  holdMs           int32 = 500 tag 0  # step 0: when the hold ends by itself
  defers           bool tag 1      # steps 1 and 2 answer before a majority confirms the leaders, and step 3 has their results
  forLinks         bool tag 2      # since format version 10: the cut is for mirror links, and has only steps 0 to 3

response
  errorCode        int16
  coordinators     []Coordinator   # steps 0, 1, 3 and 6: those that took part
    topicId        uuid
    partition      int32
    highWatermark  int64           # step 1: after the read
  offsets          []Offset        # step 1
    group          string
    topicId        uuid
    partition      int32
    offset         int64
    metadata       string
    shared         bool
  marks            []Mark          # step 2; the fields are those of SavedCut
    topicId        uuid
    partition      int32
    startOffset    int64
    stableOffset   int64
    endOffset      int64
    term           int32
    transactional  bool
  uploading        string? = null  # step 4: what an upload waits for; null once the store has all of this broker's marks
  failure          string? = null  # why the cut is void
  readings         []Reading tag 0 # the deferred result of step 1, for each coordinator
    topicId        uuid
    partition      int32
    highWatermark  int64           # after the read
    offsets        bytes           # see PackedOffsets
