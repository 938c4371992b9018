using Raft.Actors.Node;
using Raft.Actors.Protocol;

namespace Raft.Specs.Pure.Runtime.Node;

/// <summary>Leaders with a window of eight batches each send their logs through one link, in virtual time.</summary>
public sealed class HostWindowSpecs
{
    [Fact]
    public void On_a_slow_link_heartbeats_wait_for_little_more_than_a_batch_and_all_groups_advance()
    {
        var link = new Link(megabits: 10, tripMs: 2, groups: 32).Run(seconds: 60);

        Assert.InRange(link.LongestQueueMs, 0, 2000);
        Assert.InRange(link.LongestSilenceMs, 0, 2000);
        Assert.All(link.Stored, batches => Assert.InRange(batches, 1, 4));
        Assert.InRange(link.Stored.Sum(), 70, 75);
    }

    [Fact]
    public void A_batch_that_would_block_the_link_for_seconds_travels_in_parts()
    {
        var link = new Link(megabits: 2, tripMs: 2, groups: 4) { EntriesOfBatch = 10 }.Run(seconds: 60);

        Assert.InRange(link.LongestQueueMs, 0, 2000);
        Assert.All(link.Stored, entries => Assert.InRange(entries, 33, 42));
    }

    [Fact]
    public void Entries_that_the_leader_sends_again_replace_those_that_wait()
    {
        var (sent, probes) = (new List<long>(), 0L);
        var window = new HostWindow<string>(
            (_, one) => sent.AddRange(((AppendEntries)((PeerEnvelope)one).Message).Entries.Select(e => e.Index)),
            () => ++probes);

        window.Send("leader", Append(0, 100_000, count: 10), default);
        window.Send("leader", Append(3, 100_000, count: 10), default);
        for (var second = 1; second < 10; second++)
            window.Confirmed(probes, TimeSpan.FromSeconds(second));

        Assert.Equal(Enumerable.Range(1, 13).Select(index => (long)index), sent);
    }

    [Theory]
    [InlineData(1000, 1, 1)]
    [InlineData(1000, 150, 1)]
    [InlineData(1000, 150, 32)]
    [InlineData(100, 600, 4)]
    public void A_fast_link_stays_as_fast_as_without_the_window(int megabits, int tripMs, int groups)
    {
        var free = new Link(megabits, tripMs, groups) { HasWindow = false, EntriesOfBatch = 10 }.Run(seconds: 30);

        var limited = new Link(megabits, tripMs, groups) { EntriesOfBatch = 10 }.Run(seconds: 30);

        // Only the first few round trips are slower, while the budget grows.
        Assert.InRange(limited.Stored.Sum(), (0.99 - (4 * tripMs / 30_000.0)) * free.Stored.Sum(), free.Stored.Sum());
    }

    [Fact]
    public void Lost_probes_are_repeated()
    {
        var link = new Link(megabits: 100, tripMs: 2, groups: 2) { LosesProbesUntilMs = 3000 }.Run(seconds: 10);

        Assert.InRange(link.Stored.Sum(), 70, 90);
    }

    [Fact]
    public void A_small_batch_goes_first_and_a_new_term_replaces_what_waits()
    {
        var (sent, probes) = (new List<(string, long)>(), 0L);
        var window = new HostWindow<string>(
            (group, one) => sent.Add((group, ((PeerEnvelope)one).Message.Term)), () => ++probes);
        window.Send("large", Append(0, 1_000_000), default);
        window.Send("large", Append(1, 1_000_000), default);
        window.Send("large", Append(1, 1_000_000, term: 2), default);
        window.Send("small", Append(0, 100), default);

        window.Confirmed(probes, TimeSpan.FromSeconds(1));

        Assert.Equal([("large", 1), ("small", 1), ("large", 2)], sent);
    }

    [Fact]
    public void The_data_of_clients_shares_the_budget_in_order_and_heartbeats_pass_it()
    {
        var (sent, probes, heartbeat) = (new List<object>(), 0L, Append(0, 0));
        var window = new HostWindow<string>((_, one) => sent.Add(one), () => ++probes);
        var call = new ClientCall(1, new ClientCommand(Link.Batch), 0);
        var answer = new ClientReturn(1, new ReadAnswer.Value(Link.Batch, 1));
        object[] data =
            [call, new CallBatch([call]), answer, new ReturnBatch([answer]), new AnswerPart(1, 0, Link.Batch), call];

        window.Send("leader", Append(0, 1_000_000), default);
        sent.Clear();
        Array.ForEach(data, one => window.Send("client", one, default));
        window.Send("leader", heartbeat, default);

        for (var passed = 0; passed <= data.Length; passed++)
        {
            Assert.Equal([heartbeat, .. data[..passed]], sent);
            window.Confirmed(probes, TimeSpan.FromSeconds(10 * (passed + 1)));
        }
    }

    private static PeerEnvelope Append(long after, int bytes, long term = 1, int count = 1)
    {
        var first = new LogEntry { Index = 0, Term = term, Kind = EntryKind.Command };
        var entries = Enumerable.Range(1, bytes > 0 ? count : 0)
            .Select(at => first with { Index = after + at, Payload = Link.Batch.AsMemory(0, bytes) });
        return new("c", new("a"), 1, new("b"), new AppendEntries(term, after, 1, [.. entries], 0, 1, 1));
    }

    private sealed class Link(int megabits, int tripMs, int groups)
    {
        public static readonly byte[] Batch = new byte[1_000_000];

        private readonly PriorityQueue<Action, (double AtMs, long Order)> _events = new();
        private readonly long[] _sent = new long[groups];
        private readonly double[] _heardMs = new double[groups];
        private double _nowMs, _freeAtMs;
        private long _order;

        public bool HasWindow { get; init; } = true;

        public int EntriesOfBatch { get; init; } = 1;

        public int LosesProbesUntilMs { get; init; }

        public long[] Stored { get; } = new long[groups];

        /// <summary>How long a heartbeat of Akka.Cluster could have waited.</summary>
        public double LongestQueueMs { get; private set; }

        public double LongestSilenceMs { get; private set; }

        private HostWindow<int> Window => field ??= new((group, one) => Transmit(group, (PeerEnvelope)one), Probe);

        private TimeSpan Now => TimeSpan.FromMilliseconds(_nowMs);

        public Link Run(int seconds)
        {
            foreach (var group in Enumerable.Range(0, groups))
            {
                for (var batch = 0; batch < 8; batch++)
                    SendBatch(group);
                for (var atMs = 100; atMs < seconds * 1000; atMs += 100)
                    At(atMs, () => Send(group, Append(_sent[group], 0)));
            }

            while (_events.TryDequeue(out var next, out var time) && (_nowMs = time.AtMs) < seconds * 1000)
                next();
            return this;
        }

        private void At(double atMs, Action act) => _events.Enqueue(act, (atMs, ++_order));

        private void SendBatch(int group)
        {
            Send(group, Append(_sent[group], Batch.Length / EntriesOfBatch, count: EntriesOfBatch));
            _sent[group] += EntriesOfBatch;
        }

        private void Send(int group, PeerEnvelope envelope)
        {
            if (HasWindow)
                Window.Send(group, envelope, Now);
            else
                Transmit(group, envelope);
        }

        private void Transmit(int group, PeerEnvelope envelope)
        {
            var append = (AppendEntries)envelope.Message;
            _freeAtMs = Math.Max(_freeAtMs, _nowMs) + (append.Entries.Count * 8000.0 / EntriesOfBatch / megabits);
            LongestQueueMs = Math.Max(LongestQueueMs, _freeAtMs - _nowMs);
            At(_freeAtMs + tripMs, () =>
            {
                Assert.Equal(Stored[group], append.PrevLogIndex);       // a follower would refuse a gap
                (LongestSilenceMs, _heardMs[group]) = (Math.Max(LongestSilenceMs, _nowMs - _heardMs[group]), _nowMs);
                Stored[group] += append.Entries.Count;
                if (append.Entries.Count > 0 && Stored[group] % EntriesOfBatch == 0)
                    SendBatch(group);
            });
        }

        private long Probe()
        {
            var number = ++_order;
            if (_nowMs >= LosesProbesUntilMs)
                At(Math.Max(_freeAtMs, _nowMs) + tripMs, () => Window.Confirmed(number, Now));
            return number;
        }
    }
}
