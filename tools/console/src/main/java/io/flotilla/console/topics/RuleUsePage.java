package io.flotilla.console.topics;

import io.flotilla.broker.http.server.Response;
import io.flotilla.client.admin.TopicRuleUse;
import io.flotilla.console.web.Router;
import io.flotilla.console.web.Visit;

/** The page {@code /topic-rules}: what the topics of each rule use of its totals. */
public final class RuleUsePage {
    private RuleUsePage() {}

    public static void addTo(Router router) {
        router.get("/topic-rules", RuleUsePage::show);
    }

    private static Response show(Visit visit) {
        return visit.page("topics/rules", TopicRuleUse.read(visit.client()));
    }
}
