package io.millrace.client;

/**
 * How full one of a broker's memory budgets is.
 *
 * @param budget its name, such as {@code producers}
 * @param usedBytes an estimate, which can exceed the limit
 * @param largestUser for people to read, such as {@code topic 'audit'}; empty if nobody stands out
 */
public record MemoryUse(
    String budget, long usedBytes, long limitBytes, String largestUser, long largestUserBytes) {}
