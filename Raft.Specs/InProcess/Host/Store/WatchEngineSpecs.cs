using System.Text;
using Raft.Actors.Machines;
using Raft.Actors.Store;
using Raft.Host.Store;
using Raft.Host.Store.Watches;

namespace Raft.Specs.InProcess.Host.Store;

/// <summary>Which watch gets which changes, with the real store and without a clock.</summary>
public sealed class WatchEngineSpecs : IDisposable
{
    private readonly HistoryLimits _history = new(1000, 1 << 20);
    private readonly List<ItemChange> _all = [];
    private WatchEngine _engine = null!;
    private KeyValueMachine _machine = null!;
    private long _index;

    public WatchEngineSpecs() => Begin(maxWatchers: 5000, maxHeldBytes: 16 << 20);

    public void Dispose() => _machine.Dispose();

    /// <summary>
    /// Writers, compactions and snapshots, and streams that add, remove and read watches at random times. The model is
    /// the list of all changes.
    /// </summary>
    [Fact]
    public void Each_watch_gets_its_changes_once_and_in_order_or_learns_that_they_are_gone()
    {
        var (events, ended) = (0, 0);
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            Begin(maxWatchers: 100, maxHeldBytes: random.Next(2) == 0 ? 1 << 20 : random.Next(2000));
            var streams = Enumerable.Range(0, 3).Select(_ => new Client(this, seed)).ToArray();
            for (var step = 0; step < 150; step++)
                Step(random, streams[random.Next(streams.Length)]);
            foreach (var stream in streams)
            {
                stream.ReadAll();
                (events, ended) = (events + stream.Events, ended + stream.Ended);
            }
        }

        Assert.True(events > 10_000 && ended > 100, $"only {events} events and {ended} compacted watches");
    }

    [Fact]
    public void A_change_wakes_and_visits_only_the_watches_of_its_key()
    {
        var woken = new List<int>();
        foreach (var n in Enumerable.Range(0, 4000))
            _engine.Add(_engine.Open(() => woken.Add(n))!, 0, new WatchFilter(KeyRange.Prefix($"{n:0000}/")), null);

        Put("1234/ana");

        Assert.Equal([1234], woken);
        Assert.InRange(_engine.Visits, 1, 60);
    }

    [Fact]
    public void A_response_ends_between_two_revisions_before_it_has_a_mebibyte()
    {
        var group = Watch(KeyRange.All);
        for (var n = 0; n < 7; n++)
            Put($"{n}", bytes: 300_000);
        Execute([.. Enumerable.Range(0, 5).Select(n => PutOf($"together/{n}", 300_000))]);

        Assert.Equal([3, 3, 1, 5], Read(group).Select(news => news.Changes.Count));
    }

    [Fact]
    public void The_watches_of_a_stream_take_turns()
    {
        var group = Watch(KeyRange.Prefix("busy/"));
        _engine.Add(group, 1, new WatchFilter(KeyRange.Of("quiet")), null);
        for (var n = 0; n < 3; n++)
            Put($"busy/{n}", bytes: 600_000);
        Put("quiet");

        Assert.Equal([0, 1, 0, 0], Read(group).Select(news => news.Watch.Id));
    }

    [Fact]
    public void A_watch_that_is_not_behind_needs_no_history()
    {
        Begin(maxWatchers: 10, maxHeldBytes: 1000);
        Execute([.. Enumerable.Range(0, 100).Select(n => PutOf($"old/{n}", 1000))]);
        var (config, old) = (Watch(KeyRange.Prefix("config/")), Watch(KeyRange.Prefix("old/")));

        Put("config/1");
        Execute(new Operation.Delete(KeyRange.Prefix("old/")));
        Put("other");
        Apply(new KeyValueCommand.Compact(_index));

        Assert.Equal([(1, 0L)], Read(config).Select(news => (news.Changes.Count, news.Compacted)));
        Assert.Equal([(100, 0L)], Read(old).Select(news => (news.Changes.Count, news.Compacted)));
    }

    [Fact]
    public void A_watch_that_does_not_read_holds_a_limited_number_of_changes()
    {
        Begin(maxWatchers: 10, maxHeldBytes: 10_000);
        var group = Watch(KeyRange.All);

        for (var n = 0; n < 100; n++)
        {
            Put($"{n}", bytes: 1000);
            Assert.InRange(group.Watchers.Single().Held.Count, 0, 10);
        }

        Assert.Equal(100, Read(group).Sum(news => news.Changes.Count));
    }

    [Fact]
    public void A_revision_that_is_too_large_ends_only_the_watch_that_wants_its_values()
    {
        _engine = new WatchEngine((after, most) => _machine.ReadChanges(after, most), 10, 1000)
        {
            MaxRevisionBytes = 50_000,
        };
        Execute([.. Enumerable.Range(0, 100).Select(n => PutOf($"old/{n}", 1000))]);
        var (keys, values) = (Watch(KeyRange.All), _engine.Open(() => { })!);
        _engine.Add(values, 0, new WatchFilter(KeyRange.All) { WithPrevious = true }, null);

        Execute(new Operation.Delete(KeyRange.All));

        var ended = Assert.Single(Read(values));
        Assert.Equal((0, _index + 1, Limit.LargeRevision), (ended.Changes.Count, ended.Compacted, ended.EndedBy));
        Assert.Equal(Enumerable.Repeat(0, 100), Read(keys).Single().Changes.Select(one => one.Before!.Value.Length));
    }

    [Fact]
    public void A_watch_has_no_progress_before_its_start()
    {
        Put("ana");
        var watch = _engine.Add(_engine.Open(() => { })!, 0, new WatchFilter(KeyRange.Of("bob")), after: 3)!;

        Put("ana");
        Assert.False(_engine.HasProgress(watch));
        Put("ana");
        Assert.True(_engine.HasProgress(watch));
    }

    [Fact]
    public void A_command_without_a_change_and_a_snapshot_give_the_revision_of_the_store()
    {
        _index = 4;
        Apply(new KeyValueCommand.Grant(0, 5000));
        Assert.Equal((5, 5), (_machine.Revision, _engine.Revision));

        Apply(new KeyValueCommand.Grant(0, 5000));
        Restore();

        Assert.Equal((5, 5), (_machine.Revision, _engine.Revision));
    }

    [Fact]
    public void A_watch_waits_for_a_store_that_starts_again()
    {
        Put("ana");
        Put("ana");
        var group = Watch(KeyRange.All, after: 0);
        (_machine, _index) = (NewMachine(), 0);

        Assert.Empty(Read(group));
        Put("ana");
        Put("ana");

        Assert.Equal([1, 2], Read(group).SelectMany(news => news.Changes).Select(change => change.At.Index));
    }

    [Fact]
    public void A_client_that_has_filled_the_limit_leaves_room_for_others_up_to_a_bound()
    {
        Begin(maxWatchers: 100, maxHeldBytes: 1000);
        int Fill(int client)
        {
            var group = _engine.Open(() => { }, new System.Net.IPAddress(client))!;
            return Enumerable.Range(0, 200).Count(id => _engine.Add(group, id, new(KeyRange.All), null) is not null);
        }

        Assert.Equal([100, 10, 10, 10, 10, 10, 0], Enumerable.Range(1, 7).Select(Fill));
    }

    [Fact]
    public void The_limit_counts_watches_streams_and_long_keys()
    {
        Begin(maxWatchers: 2, maxHeldBytes: 1000);
        var (one, other) = (_engine.Open(() => { })!, _engine.Open(() => { })!);
        Watcher? Add(WatchGroup group, int keyBytes) =>
            _engine.Add(group, 0, new WatchFilter(KeyRange.Of(new byte[keyBytes])), null);

        Assert.Null(_engine.Open(() => { }));
        Assert.Null(Add(one, 5000));
        Assert.Equal([true, true, false], new[] { Add(one, 1), Add(one, 1), Add(other, 1) }.Select(w => w is not null));
        _engine.Close(one);
        Assert.NotNull(Add(other, 1));
    }

    private static Operation.Put PutOf(string key, int bytes) => new(Encoding.UTF8.GetBytes(key), new byte[bytes]);

    private static KeyRange AnyRange(Random random) => random.Next(4) switch
    {
        0 => KeyRange.Of($"{random.Next(3)}/{random.Next(3)}"),
        1 => KeyRange.Prefix($"{random.Next(3)}/"),
        2 => KeyRange.From(Encoding.UTF8.GetBytes($"{random.Next(3)}/1")),
        _ => KeyRange.Between("0/2"u8.ToArray(), Encoding.UTF8.GetBytes($"{random.Next(1, 3)}/1")),
    };

    private void Step(Random random, Client stream)
    {
        switch (random.Next(24))
        {
            case < 7: Put($"{random.Next(3)}/{random.Next(3)}", random.Next(200)); break;
            case < 9: Execute(PutOf($"0/{random.Next(3)}", 9), PutOf($"2/{random.Next(3)}", 9)); break;
            case 9: Execute(new Operation.Delete(AnyRange(random))); break;
            case 10: Apply(new KeyValueCommand.Compact(Math.Max(1, _index - random.Next(9)))); break;
            case 11: Restore(withoutEngine: () => Put($"1/{random.Next(3)}")); break;
            case 12: _engine.DropLarge(_index); break;
            case < 15:
                stream.Add(
                    new WatchFilter(AnyRange(random)) { Puts = random.Next(5) > 0, Deletes = random.Next(5) > 0 },
                    random.Next(2) == 0 ? null : Math.Max(0, _index + random.Next(-12, 4)));
                break;
            case 15: stream.RemoveOne(); break;
            case 16: stream.Read(hasMemory: false); break;
            default: stream.Read(hasMemory: true); break;
        }
    }

    private void Begin(int maxWatchers, long maxHeldBytes)
    {
        _engine = new WatchEngine((after, most) => _machine.ReadChanges(after, most), maxWatchers, maxHeldBytes);
        (_machine, _index) = (NewMachine(), 0);
        _all.Clear();
    }

    private KeyValueMachine NewMachine() => new(null, _history)
    {
        Advanced = (revision, isRestored) => _engine.Follow(revision, isRestored),
    };

    /// <summary>Installs a snapshot, perhaps of a node that has applied more.</summary>
    private void Restore(Action? withoutEngine = null)
    {
        var own = _machine;
        Copy(own, _machine = new KeyValueMachine(null, _history));
        withoutEngine?.Invoke();
        Copy(_machine, _machine = own);

        void Copy(KeyValueMachine from, KeyValueMachine to)
        {
            using var image = new MemoryStream();
            from.Capture().WriteTo(image);
            image.Position = 0;
            to.Restore(image, _index);
        }
    }

    private void Put(string key, int bytes = 1) => Execute(PutOf(key, bytes));

    private void Execute(params Operation[] operations) =>
        Apply(new KeyValueCommand.Execute(Transaction.Of(operations)));

    private void Apply(KeyValueCommand command)
    {
        _machine.Apply(new(++_index, 1) { Level = StoreLimits.SinceLevel }, KeyValueCodec.Encode(command));
        _all.AddRange(_machine.ReadChanges(_index - 1, 1).Changes);
    }

    private WatchGroup Watch(KeyRange keys, long? after = null)
    {
        var group = _engine.Open(() => { })!;
        _engine.Add(group, 0, new WatchFilter(keys), after);
        return group;
    }

    private List<WatchUpdate> Read(WatchGroup group)
    {
        var all = new List<WatchUpdate>();
        for (var steps = 0; group.Due.Count > 0; steps++)
        {
            Assert.True(steps < 10_000, "the stream never ends");
            if (_engine.Next(group, _ => true) is { } news)
                all.Add(news);
        }

        return all;
    }

    /// <summary>
    /// A stream that reads only after it was woken, and knows up to where each watch has its changes.
    /// </summary>
    private sealed class Client
    {
        private readonly Dictionary<Watcher, long> _has = [];
        private readonly WatchEngineSpecs _store;
        private readonly WatchGroup _group;
        private readonly int _seed;
        private bool _isAwake;

        public Client(WatchEngineSpecs store, int seed) =>
            (_store, _seed, _group) = (store, seed, store._engine.Open(() => _isAwake = true)!);

        public int Events { get; private set; }

        public int Ended { get; private set; }

        private WatchEngine Engine => _store._engine;

        public void Add(WatchFilter filter, long? after) =>
            _has.Add(Engine.Add(_group, 0, filter, after)!, after ?? Engine.Revision);

        public void RemoveOne()
        {
            if (_has.Keys.FirstOrDefault() is { } watch && _has.Remove(watch))
                Engine.Remove(watch);
        }

        public void ReadAll()
        {
            while (_isAwake)
                Read(hasMemory: true);
            Assert.All(_has, one => Assert.True(one.Key.IsCurrent, $"seed {_seed}: a watch was not woken"));
            CheckProgress();
        }

        public void Read(bool hasMemory)
        {
            CheckProgress();
            var news = _isAwake ? Engine.Next(_group, _ => hasMemory) : null;
            _isAwake &= _group.Due.Count > 0;
            if (news is null)
                return;
            if (news.Compacted > 0)
            {
                var gone = _store._machine.ReadChanges(_has[news.Watch], 1).Compacted;
                Assert.True(gone == news.Compacted && _has.Remove(news.Watch), $"seed {_seed}: ended without a reason");
                Ended++;
                return;
            }

            Assert.True(hasMemory && news.UpTo <= Engine.Revision, $"seed {_seed}");
            Has(news.Watch, news.UpTo, news.Changes);
            Events += news.Changes.Count;
        }

        private void CheckProgress()
        {
            foreach (var watch in _has.Keys.Where(Engine.HasProgress).ToList())
                Has(watch, Engine.Revision, []);
        }

        private void Has(Watcher watch, long upTo, IEnumerable<ItemChange> changes)
        {
            var expected = _store._all.Where(
                change => change.At.Index > _has[watch] && change.At.Index <= upTo && watch.Filter.Wants(change));
            Assert.True(upTo >= _has[watch], $"seed {_seed}: the progress went back");
            Assert.Equal((_seed, TextOf(expected)), (_seed, TextOf(changes)));
            _has[watch] = upTo;
        }

        private static string TextOf(IEnumerable<ItemChange> changes) => string.Join(' ', changes.Select(
            change => $"{Encoding.UTF8.GetString(change.Either.Key)}@{change.At.Index}:{change.After?.Version}"));
    }
}
