package io.millrace.log.partition;

import io.millrace.concurrent.ConfinedTo;
import io.millrace.log.segment.Segment;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.storage.AtomicFile;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that the file of the active segment, or of a segment in the middle, was removed. Its descriptor still works, so nothing else shows the loss before the next start. {@link LogTrimmer#findRemovedStart} deals with the oldest segments.
 */
@ConfinedTo("the append loop")
final class RemovedSegmentSearch {
private static final Logger LOG = LoggerFactory.getLogger(SegmentedLog.class);

private final SegmentedLog log;
private final LogState state;
private final LogHost host;

/** The segment whose file the last search missed. */
private @Nullable Segment missed;

private long sizeWhenMissed;
private int searches;

RemovedSegmentSearch(SegmentedLog log, LogState state, LogHost host) {
this.log = log;
this.state = state;
this.host = host;
}

/** Two searches must agree, because the operator may be replacing the file. */
void run() throws IOException {
if (state.cleaning.swap != null) {
return;
}
Segment segment = missed;
if (segment == null || !isRemoved(segment)) {
state.removedSegment = null;
missed = find();
sizeWhenMissed = missed == null ? 0 : missed.endPosition();
return;
}
if (state.removedSegment == null) {
report(segment);
}
boolean takesWrites = segment.equals(state.segments.active()) && segment.endPosition() > sizeWhenMissed;
if (takesWrites && state.storage.exists(state.directory())) {
log.whileServing(this::continueInNewFile);
}
}

/** Looks at the active segment and at one other, so that a long log costs no more. */
private @Nullable Segment find() throws IOException {
if (isRemoved(state.segments.active())) {
return state.segments.active();
}
List<Segment> segments = state.segments.from(state.offsets.logStartAcquire());
if (segments.size() < 3) {
return null;
}
int index = 1 + Math.floorMod(searches++, segments.size() - 2);
Segment before = segments.get(index - 1);
boolean beginsGap = isRemoved(segments.get(index)) && before.endPosition() > 0 && !isRemoved(before);
return beginsGap ? segments.get(index) : null;
}

private boolean isRemoved(Segment segment) throws IOException {
return !segment.isDeleted() && !state.storage.exists(AtomicFile.join(state.directory(), nameOf(segment)));
}

private void report(Segment segment) {
String what = state.path() + "/" + nameOf(segment) + " was removed, so this replica loses the records of that file when the node stops";
state.removedSegment = new LogDamage(segment.baseOffset(), what);
LOG.error("{}. If no other replica is in sync, consume the records that you need now; see docs/reference/files.md partition={}", what, state.id);
}

private void continueInNewFile() throws IOException {
log.writeStaged();
state.rollIfPossible();
host.flushSoon(log);
}

private static String nameOf(Segment segment) {
return SegmentFiles.name(segment.baseOffset(), SegmentFiles.LOG);
}
}
