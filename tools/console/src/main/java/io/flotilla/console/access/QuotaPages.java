package io.flotilla.console.access;

import io.flotilla.broker.http.server.Response;
import io.flotilla.client.admin.Quotas;
import io.flotilla.console.web.Paging;
import io.flotilla.console.web.Part;
import io.flotilla.console.web.Refusal;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;
import io.flotilla.wire.message.AlterClientQuotasRequest.Entity;
import io.flotilla.wire.message.AlterClientQuotasRequest.Op;
import io.flotilla.wire.message.DescribeClientQuotasResponse.Entry;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Lists, sets and deletes client quotas. */
public final class QuotaPages {
    private QuotaPages() {}

    /** A quota, and its value with the unit. */
    public record Row(Quota quota, String limit) {}

    public static void addTo(Router router) {
        router.get("/quotas", visit -> visit.page("access/quotas", Part.load(() -> Paging.of(visit, list(visit)))));
        router.post("/quotas", QuotaPages::set);
        router.get("/quotas/delete", QuotaPages::confirm);
        router.post("/quotas/delete", QuotaPages::delete);
    }

    private static List<Row> list(Visit visit) {
        return new Quotas(visit.client())
                .visible(List.of()).entries().stream()
                        .flatMap(QuotaPages::rows)
                        .sorted(Comparator.comparing((Row row) -> row.quota().whom())
                                .thenComparing(row -> row.quota().key()))
                        .toList();
    }

    private static Stream<Row> rows(Entry entry) {
        List<Entity> entity = entry.entity().stream()
                .map(part -> new Entity(part.entityType(), part.entityName()))
                .sorted(Comparator.comparingInt(part -> Quota.TYPES.indexOf(part.entityType())))
                .toList();
        return entry.values().stream().map(value -> {
            Quota quota = new Quota(entity, value.key());
            return new Row(quota, quota.limit(value.value()));
        });
    }

    private static Response set(Visit visit) {
        Quota quota = Quota.enteredIn(visit);
        double value = limit(visit.text("limit").strip());
        new Quotas(visit.client()).alter(quota.entity(), List.of(new Op(quota.key(), value, false)));
        return visit.done("/quotas", "Set %s to %s for %s.".formatted(quota.key(), quota.limit(value), quota.whom()));
    }

    private static double limit(String text) {
        try {
            return new BigDecimal(text).doubleValue();
        } catch (NumberFormatException e) {
            throw Refusal.badInput("The limit must be a number, not '" + text + "'.");
        }
    }

    private static Response confirm(Visit visit) {
        Quota quota = Quota.linkedBy(visit);
        String effect = "These clients fall back to a more general quota, or run without this limit.";
        return visit.page(
                "access/delete", new Deletion("quota", quota.key() + " for " + quota.whom(), effect, quota.name()));
    }

    private static Response delete(Visit visit) {
        Quota quota = Quota.linkedBy(visit);
        visit.requireConfirmation(quota.name());
        new Quotas(visit.client()).alter(quota.entity(), List.of(new Op(quota.key(), 0, true)));
        return visit.done("/quotas", "Deleted " + quota.key() + " for " + quota.whom() + ".");
    }
}
