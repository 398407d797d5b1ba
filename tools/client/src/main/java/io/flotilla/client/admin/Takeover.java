package io.flotilla.client.admin;

import io.flotilla.wire.message.DescribeMemoryResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The groups and transactional ids that one broker would load if another stopped.
 *
 * @param neededBytes an estimate of their heap
 * @param loadableBytes the heap that the successor has for them
 */
@NullMarked
public record Takeover(int stopping, int successor, long neededBytes, long loadableBytes) {
    /** Pairs the brokers' reports. Leaves out brokers whose release reports no figures. */
    static List<Takeover> in(Map<Integer, DescribeMemoryResponse> reports) {
        List<Takeover> all = new ArrayList<>();
        reports.forEach((stopping, report) -> report.handovers().forEach(handover -> {
            DescribeMemoryResponse successor = reports.get(handover.broker());
            if (successor != null && successor.loadableBytes() >= 0) {
                all.add(new Takeover(stopping, handover.broker(), handover.bytes(), successor.loadableBytes()));
            }
        }));
        return List.copyOf(all);
    }

    public boolean fits() {
        return neededBytes <= loadableBytes;
    }
}
