/**
 * A Java agent that injects clock jumps, slow disks and disk failures into the nodes under test. It instruments the places
 * where a node reads the wall clock, fsyncs a file or appends to a log.
 */
@NullMarked
package io.tidemark.chaos.seam;

import org.jspecify.annotations.NullMarked;
