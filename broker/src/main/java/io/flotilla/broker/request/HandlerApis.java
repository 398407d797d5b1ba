package io.flotilla.broker.request;

import io.flotilla.wire.frame.ApiKey;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Finds a handler's API from its request type, so that the two cannot differ. Thread-safe. */
@NullMarked
final class HandlerApis {
    private static final ClassValue<ApiKey> BY_HANDLER = new ClassValue<>() {
        @Override
        protected ApiKey computeValue(Class<?> handler) {
            return ofRequest(requestType(handler));
        }
    };

    private HandlerApis() {}

    /** Returns the API of a class that is declared as a {@code Handler<SomeRequest, SomeResponse>}, or as such a subtype. */
    static ApiKey ofHandler(Class<?> handler) {
        return BY_HANDLER.get(handler);
    }

    static ApiKey ofRequest(Type requestType) {
        return Arrays.stream(ApiKey.values())
                .filter(api -> api.definition().requestType().equals(requestType))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(requestType.getTypeName()
                        + " is not the request of an API; a generic handler must override api()"));
    }

    private static Type requestType(Class<?> handler) {
        return Stream.concat(Stream.of(handler.getGenericSuperclass()), Arrays.stream(handler.getGenericInterfaces()))
                .filter(ParameterizedType.class::isInstance)
                .map(ParameterizedType.class::cast)
                .filter(parent -> Handler.class.isAssignableFrom((Class<?>) parent.getRawType()))
                .map(parent -> parent.getActualTypeArguments()[0])
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        handler.getName() + " names no request type, so it must override api()"));
    }
}
