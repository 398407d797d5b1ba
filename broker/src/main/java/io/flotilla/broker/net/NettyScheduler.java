package io.flotilla.broker.net;

import io.flotilla.broker.env.EventLoop;
import io.flotilla.broker.env.Processors;
import io.flotilla.broker.env.Scheduler;
import io.flotilla.broker.metrics.Metrics;
import io.flotilla.log.read.ReadQueues;
import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Event loops that are Netty's own, so a connection and a partition on the same loop meet without a change of thread, and
 * bounded pools of threads: two for each disk, and one for whatever else blocks.
 */
public final class NettyScheduler implements Scheduler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NettyScheduler.class);
    private static final long SHUTDOWN_SECONDS = 5;
    private static final long IDLE_SECONDS = 30;

    /** A log directory's reads, and two threads for its upkeep and removals. */
    private static final int DISK_THREADS = ReadQueues.THREADS + 2;

    private final NettyTransport transport;
    private final EventLoopGroup group;
    private final List<NettyLoop> loops = new ArrayList<>();

    /** Its thread starts with its first task. */
    private final DefaultEventLoop largeRequestThread =
            new DefaultEventLoop(new DefaultThreadFactory("flotilla-large-requests", true));

    private final NettyLoop largeRequestLoop = new NettyLoop(largeRequestThread);
    private final ProcessorLoad load = ProcessorLoad.ofSystem();
    private final ThreadPoolExecutor blocking;
    private final int blockingThreads;

    /** {@link #blocking} and the pools of the disks: their tasks finish before the loops end. */
    private final List<ThreadPoolExecutor> diskPools = new CopyOnWriteArrayList<>();

    private final List<ThreadPoolExecutor> otherPools = new CopyOnWriteArrayList<>();
    private final Map<String, Executor> sharedPools = new ConcurrentHashMap<>();
    private final ChannelGroup channels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);

    /** Null until {@link #monitor} starts it. */
    private volatile NettyLoopMonitor monitor;

    /**
     * @param loops event loops, each with a thread of its own
     * @param blockingThreads most threads of each pool; they end when idle
     */
    public NettyScheduler(int loops, int blockingThreads) {
        this(NettyTransport.best(), loops, blockingThreads);
    }

    NettyScheduler(NettyTransport transport, int loops, int blockingThreads) {
        this.transport = transport;
        group = new Loops(loops, transport.ioHandler());
        for (EventExecutor executor : group) {
            this.loops.add(new NettyLoop((io.netty.channel.EventLoop) executor));
        }
        blocking = newPool("flotilla-blocking", blockingThreads);
        this.blockingThreads = blockingThreads;
        diskPools.add(blocking);
        LOG.info(
                "{} event loops on {}, up to {} threads that sync for each log directory and as many for other disk work",
                loops,
                transport.name(),
                blockingThreads);
    }

    private static ThreadPoolExecutor newPool(String name, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory(name, true));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    private static final class Loops extends MultiThreadIoEventLoopGroup {
        Loops(int count, IoHandlerFactory ioHandler) {
            super(count, new DefaultThreadFactory("flotilla-loop", true), ioHandler);
        }

        @Override
        protected IoEventLoop newChild(Executor executor, IoHandlerFactory ioHandler, Object... nothing) {
            return new NettyFairLoop(this, executor, ioHandler);
        }
    }

    @Override
    public int loops() {
        return loops.size();
    }

    @Override
    public EventLoop loop(int number) {
        return loops.get(number);
    }

    @Override
    public EventLoop largeRequestLoop() {
        return largeRequestLoop;
    }

    @Override
    public Executor blocking() {
        return blocking;
    }

    @Override
    public Executor newSyncPool() {
        Executor first = newSyncThreads(1);
        return blockingThreads == 1 ? first : new PreferredThread(first, newSyncThreads(blockingThreads - 1));
    }

    private ThreadPoolExecutor newSyncThreads(int threads) {
        ThreadPoolExecutor pool = newPool("flotilla-sync", threads);
        // A flush round that outlives the closed logs may still ask for helpers; it does their parts itself.
        pool.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        diskPools.add(pool);
        return pool;
    }

    @Override
    public Executor newDiskPool() {
        ThreadPoolExecutor pool = newPool("flotilla-disk", DISK_THREADS);
        diskPools.add(pool);
        return pool;
    }

    @Override
    public Executor pool(String name, int threads) {
        ThreadPoolExecutor pool = newPool("flotilla-" + name, threads);
        pool.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        otherPools.add(pool);
        return pool;
    }

    @Override
    public Executor sharedPool(String name, int threads) {
        return sharedPools.computeIfAbsent(name, first -> pool(name, threads));
    }

    @Override
    public int processorCount() {
        return Runtime.getRuntime().availableProcessors();
    }

    @Override
    public Processors processors() {
        return load.processors();
    }

    /** Reports the loops' delays, in metrics and in the log, until this closes. Call once. */
    void monitor(Metrics metrics) {
        monitor = new NettyLoopMonitor(
                loops.stream().map(loop -> (NettyFairLoop) loop.netty()).toList(), metrics);
    }

    NettyTransport transport() {
        return transport;
    }

    EventLoopGroup group() {
        return group;
    }

    /** The loop that wraps this event loop of Netty's. */
    NettyLoop loopOf(io.netty.channel.EventLoop netty) {
        for (NettyLoop loop : loops) {
            if (loop.netty() == netty) {
                return loop;
            }
        }
        throw new IllegalArgumentException("not an event loop of this scheduler");
    }

    /** Everything open on these loops; whoever opens a channel adds it. */
    ChannelGroup channels() {
        return channels;
    }

    /**
     * Runs what is queued, which sends the answers that are on their way, closes all connections, and ends all threads; waits
     * a few seconds for that. Does nothing the second time. Not to be called on a loop.
     */
    @Override
    public void close() {
        if (group.isShuttingDown()) {
            return;
        }
        if (monitor != null) {
            monitor.close();
        }
        // Their work may wait for a server that is gone.
        otherPools.forEach(ThreadPoolExecutor::shutdownNow);
        diskPools.forEach(ThreadPoolExecutor::shutdown);
        try {
            if (!awaitDiskPools()) {
                LOG.warn("Blocking work did not end within {} s; shutting down without it", SHUTDOWN_SECONDS);
            }
            // Before the other loops, because its tasks end with a task for one of them.
            largeRequestThread
                    .shutdownGracefully(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS)
                    .await(SHUTDOWN_SECONDS, TimeUnit.SECONDS);
            // A frame that another thread sends is a task of the loop, and its flush is another one.
            awaitTurn();
            awaitTurn();
            // The loops do not reliably close what is open on them when they end.
            channels.close().await(SHUTDOWN_SECONDS, TimeUnit.SECONDS);
            awaitTurn();
            group.shutdownGracefully(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS).await(SHUTDOWN_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean awaitDiskPools() throws InterruptedException {
        for (ThreadPoolExecutor pool : diskPools) {
            if (!pool.awaitTermination(SHUTDOWN_SECONDS, TimeUnit.SECONDS)) {
                return false;
            }
        }
        return true;
    }

    /** Waits until every loop has run what is queued on it now. */
    private void awaitTurn() throws InterruptedException {
        CountDownLatch turns = new CountDownLatch(loops.size());
        loops.forEach(loop -> loop.execute(turns::countDown));
        if (!turns.await(SHUTDOWN_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("An event loop is stuck; shutting down without it");
        }
    }
}
