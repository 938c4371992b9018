using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables;

/// <summary>
/// A group grows to a set of shards, and that is copied to further sets of any size. Meanwhile releases add, edit and
/// remove the sequence or rename its table, and rows are imported, moved and deleted. No id is ever handed out that any
/// row has had, and those of a set are above those of its predecessors.
/// </summary>
[LargeData]
public sealed class SequenceSimulationSpecs
{
    [Fact]
    public void No_id_repeats_in_a_set_whatever_it_imports_and_whichever_release_runs()
    {
        foreach (var seed in Enumerable.Range(1, SpecRun.Seeds(1, 100, mutant: 8)))
            new Run(seed).Grow();
    }

    private sealed class Run(int seed)
    {
        private readonly Random _random = new(seed);
        private readonly HashSet<long> _used = [];
        private Shard[] _shards = [];
        private long _utcMs = 1000, _highest, _earlier;

        private Shard Any => _shards[_random.Next(_shards.Length)];

        public void Grow()
        {
            foreach (var count in (int[])[1, .. _random.GetItems([2, 3, 4], 3)])
            {
                var rows = _shards.SelectMany(shard => shard.Ids).ToList();
                (_shards, _earlier) = ([.. Enumerable.Range(0, count).Select(at => new Shard(at, count))], _highest);
                Deploy(hasSequence: _random.Next(2) == 0);
                rows.ForEach(id => Any.Add(id));
                Deploy(hasSequence: true);
                for (var left = 25; left > 0; left--)
                    Step();
                _utcMs += 1000;
            }
        }

        private void Step()
        {
            var shard = Any;
            switch (_random.Next(13))
            {
                case < 5:
                    var id = shard.Take(_utcMs += _random.Next(2));
                    Assert.True(_used.Add(id) && id > _earlier, $"seed {seed}: {_shards.Length} shards hand out {id}");
                    _highest = Math.Max(_highest, id);
                    break;
                case < 7: Import(shard); break;
                case < 9 when shard.Ids is [_, ..] ids: shard.Remove(ids[_random.Next(ids.Length)]); break;
                case 9:
                    Deploy(hasSequence: false);
                    Import(shard);
                    Deploy(hasSequence: true);
                    break;
                case 10: Array.ForEach(_shards, one => one.Rename()); break;
                case 11 when shard.Ids is [.., var last]:
                    shard.Remove(last);
                    Any.Add(last);
                    break;
                default: Deploy(hasSequence: true); break;
            }
        }

        private void Import(Shard shard)
        {
            if (_random.Next(1, 60) is var id && _used.Add(id))
                shard.Add(id);
        }

        private void Deploy(bool hasSequence)
        {
            long? first = hasSequence ? _random.GetItems([1, 1, 2, 30], 1)[0] : null;
            Array.ForEach(_shards, shard => shard.Start(first));
        }
    }

    private sealed class Shard(int index, int count) : TableBench
    {
        private RaftTable<long, int> _items = null!;
        private RaftSequence _ids = null!;
        private int _version = 1;

        public long[] Ids => Read(() => _items.Seek().Keys.ToArray());

        /// <param name="first">The first id of the sequence, or null for a release without one.</param>
        /// <param name="more">Further declarations.</param>
        public void Start(long? first, Action<OpenTables>? more = null)
        {
            Deploy(release =>
            {
                _items = release.Has<long, int>($"items{_version}");
                _ids = first is null ? null! : release.Numbers(_items, first.Value);
                if ((more is null ? _version : _version - 1) is > 1 and var complete)
                    release.Follows(complete);
                more?.Invoke(release);
            });
            Machine.BecomeShard(new("set", index, count));
        }

        public void Add(long id) => Do(() => _items.Set(id, 0));

        public void Remove(long id) => Do(() => _items.Remove(id));

        public long Take(long utcMs)
        {
            (UtcMs, var id) = (utcMs, 0L);
            Do(() => _items.Set(id = _ids.Next(), 0));
            return id;
        }

        public void Rename()
        {
            var old = $"items{_version++}";
            Start(1, release =>
                release.Copies(release.Had<long, int>(old), [_items], _items.Set, version: _version));
            Activate(_version);
            FinishChores();
        }
    }
}
