// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

/** Records which user was refused at which shared limit. Thread-safe and never blocks. */
@FunctionalInterface
public interface ShareRefusals {
    /** Records nothing. */
    ShareRefusals NONE = (limit, user) -> {};

    /** Records a refusal; {@code limit} is one of a few fixed names, such as {@code connections}. */
    void add(String limit, String user);

    /** The text for the caller. */
    static String message(String user, String limit) {
        return Principal.user(user) + " has used up its fair share of this node's " + limit;
    }
}
