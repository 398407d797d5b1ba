package io.flotilla.broker.api.share;

import io.flotilla.broker.request.ApiException;
import io.flotilla.broker.share.Acknowledgement;
import io.flotilla.wire.frame.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/** Acknowledgements as both APIs send them: one type for all offsets of the range, or one for each. */
record AcknowledgementBatch(long firstOffset, long lastOffset, List<Byte> types) {
    private static final Acknowledgement.Type[] TYPES = Acknowledgement.Type.values();

    /**
     * Turns one partition's batches into runs of equal type.
     *
     * @param mayRenew whether the request set IsRenewAck
     * @throws ApiException INVALID_REQUEST if they are malformed
     */
    static List<Acknowledgement> parse(List<AcknowledgementBatch> batches, boolean mayRenew) {
        List<Acknowledgement> runs = new ArrayList<>();
        long previous = -1;
        for (AcknowledgementBatch batch : batches) {
            if (batch.firstOffset <= previous || batch.lastOffset < batch.firstOffset) {
                throw batch.invalid("ranges must be ascending and must not overlap");
            }
            batch.addRuns(runs, mayRenew);
            previous = batch.lastOffset;
        }
        return runs;
    }

    private void addRuns(List<Acknowledgement> runs, boolean mayRenew) {
        if (types.size() != 1 && types.size() - 1 != lastOffset - firstOffset) {
            throw invalid("there must be one type, or one for each offset");
        }
        int runStart = 0;
        for (int i = 0; i < types.size(); i++) {
            byte code = types.get(i);
            if (code < 0 || code >= TYPES.length || (TYPES[code] == Acknowledgement.Type.RENEW && !mayRenew)) {
                throw invalid("the type must be 0 to 3, or 4 in a request with IsRenewAck");
            }
            boolean last = i == types.size() - 1;
            if (last || types.get(i + 1) != code) {
                runs.add(new Acknowledgement(firstOffset + runStart, last ? lastOffset : firstOffset + i, TYPES[code]));
                runStart = i + 1;
            }
        }
    }

    private ApiException invalid(String rule) {
        return new ApiException(
                ErrorCode.INVALID_REQUEST,
                "Invalid acknowledgement of offsets " + firstOffset + " to " + lastOffset + ": " + rule);
    }
}
