package io.flotilla.cli.apply;

import io.flotilla.cli.apply.Change.Detail;
import io.flotilla.cli.apply.Change.Step;
import io.flotilla.client.admin.Quotas;
import io.flotilla.wire.message.AlterClientQuotasRequest.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Adds the changes of quotas to a plan. */
final class QuotaDifference {
    private final Planner planner;

    QuotaDifference(Planner planner) {
        this.planner = planner;
    }

    void add() {
        var wanted = planner.file.quotas();
        var live = planner.cluster.quotas();
        wanted.forEach((target, limits) -> {
            Map<String, Double> now = live.getOrDefault(target, new TreeMap<>());
            add(
                    Step.SET_QUOTA,
                    target,
                    now,
                    limits.entrySet().stream()
                            .filter(limit -> !limit.getValue().equals(now.get(limit.getKey())))
                            .map(limit -> new Op(limit.getKey(), limit.getValue(), false))
                            .toList());
        });
        live.forEach((target, now) -> add(
                Step.DELETE_QUOTA,
                target,
                now,
                now.keySet().stream()
                        .filter(name ->
                                !wanted.getOrDefault(target, new TreeMap<>()).containsKey(name))
                        .filter(name -> planner.mayPrune(Kind.QUOTAS, scope -> scope.covers(target)))
                        .map(name -> new Op(name, 0, true))
                        .toList()));
    }

    private void add(Step step, QuotaTarget target, Map<String, Double> now, List<Op> changes) {
        if (changes.isEmpty()) {
            return;
        }
        List<Detail> details = new ArrayList<>();
        for (Op change : changes) {
            Double before = now.get(change.key());
            details.add(new Detail(
                    change.key(),
                    before == null ? null : SettingValues.plain(before),
                    change.remove() ? null : SettingValues.plain(change.value())));
        }
        planner.plan.changes.add(new Change(
                step,
                target.toString(),
                details,
                List.of(),
                validateOnly -> new Quotas(planner.client).alter(target.parts(), changes, validateOnly)));
    }
}
