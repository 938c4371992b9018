using Raft.Actors.Backups;
using Raft.Actors.Driver;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Testing.Simulation;

namespace Raft.Specs.Pure.Tables.History;

/// <summary>
/// A log backup beside simulated tables, with the decisions of the real writer. The writer changes, its volume is away
/// for a while, and all clocks are set forward and back. <see cref="HistoryOracle"/> judges the files.
/// </summary>
internal sealed class SimulatedLogBackup
{
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromMilliseconds(400);

    private readonly int _seed;
    private readonly Random _random;
    private readonly ISet<string>? _seen;
    private readonly MemoryFolder _folder = new();
    private readonly AppliedResults _applied = new();
    private readonly WithoutRegisters _plain;
    private readonly HistoryOracle _oracle;
    private SimulatedCluster _cluster = null!;
    private LogEnds _ends = new(1);
    private TimeSpan _wrongBy;
    private bool _isCalm, _isTakingBackup;

    public SimulatedLogBackup(int seed, ISet<string>? seen)
    {
        (_seed, _random, _seen) = (seed, new(unchecked((seed * 389) + 7)), seen);
        (_plain, _oracle) = (new(_applied), new(_folder, _applied, new(_random.Next()), seen));
    }

    private long UtcMs => _cluster.UtcNow.ToUnixTimeMilliseconds();

    public NodeSettings Adjust(NodeSettings settings) => settings with
    {
        HasLogBackup = _seed % 5 > 0,
        LogBackupBytes = _seed % 3 == 0 ? 10_000 : 1 << 20,
        ArchivePartBytes = 2000,
    };

    public void Applied(long position, TableResult result, ulong hash)
    {
        _applied.Add(position, result, hash);
        _oracle.Told(result.Cause.Stamp?.UtcMs ?? 0, UtcMs);
    }

    /// <summary>Begins with the first cluster, or goes on with a restored one.</summary>
    public void Begin(SimulatedCluster cluster)
    {
        cluster.ClockStep = _cluster is null ? default : _cluster.UtcNow - cluster.UtcNow + TimeSpan.FromMinutes(1);
        (_cluster, _isCalm, _isTakingBackup) = (cluster, false, false);
        _ends = _folder.EndsAt(UtcMs);
        Later(100, Copy);
        Later(50, Watch);
    }

    /// <summary>
    /// Without faults the files must soon have everything. Then it checks them, and returns a backup of any position
    /// with the position of its last result.
    /// </summary>
    public (byte[] File, long Position) Finish()
    {
        _isCalm = true;
        var leader = _cluster.Elect();
        var wanted = new LogCursor(leader.Replica.History.Name, leader.AppliedIndex);
        if (!_cluster.RunUntil(
            () => _ends[0].History == wanted.History && _ends[0].Index >= wanted.Index && !_ends.NeedsBackup,
            TimeSpan.FromSeconds(30)))
            throw new CheckFailed($"the log backup does not reach {wanted}");
        var history = _folder.Histories.Single(one => one.Ids[0] == _ends[0].History);
        _oracle.CheckLatest(history);
        _oracle.CheckAll();
        var span = history.Shards[0].Spans[_random.Next(history.Shards[0].Spans.Count)];
        var position = history.Shards[0].PositionAt(_random.NextInt64(span.Backups[0].Index, span.Last + 1));
        using var tables = _folder.RollTo(history, new(Positions: [position]));
        using var plain = tables.Save(new MemoryStream(), null);
        using var backup = WithoutRegisters.ForNodes(plain);
        return (MemoryFolder.BytesOf(backup), tables.Head.Position);
    }

    /// <summary>The cluster ends, and another is restored with the results up to a position.</summary>
    public void Restoring(long position) => _applied.Restore(_folder.Histories.Select(one => one.Ids[0]), position);

    private void Later(int mostMs, Action next) =>
        _cluster.After(TimeSpan.FromMilliseconds(_random.Next(1, mostMs)), next);

    private void Watch()
    {
        if (_seed % 2 == 1 && !_isCalm && _random.Next(_wrongBy == default ? 40 : 8) == 0)
        {
            // The clocks drift for good, or they are far ahead or behind for a while.
            var step = _wrongBy != default ? -_wrongBy
                : _random.Next(2) == 0 ? TimeSpan.FromSeconds(_random.Next(-20, 20))
                : TimeSpan.FromMinutes(_random.Next(1, 2000) * ((2 * _random.Next(2)) - 1));
            _wrongBy = step.Duration() >= TimeSpan.FromMinutes(1) ? _wrongBy + step : default;
            _cluster.ClockStep += step;
            _oracle.ClocksSet(UtcMs - (long)step.TotalMilliseconds, UtcMs);
        }

        if (_cluster.Leader?.Replica.History.Name is { } history and not 0)
            _oracle.Moment(history, UtcMs);
        Later(400, Watch);
    }

    /// <summary>The steps of <see cref="LogWriter"/>.</summary>
    private void Copy()
    {
        if (!_isCalm && _random.Next(10) == 0)
            _ends = _folder.EndsAt(UtcMs);             // another member writes
        if (_cluster.Leader is not { } leader)
        {
            Later(300, Copy);
            return;
        }

        var (stored, barrier) = (_ends[0], new ClientRead(default, ReadConsistency.Linearizable));
        Ask(leader, new ReadLog(0, 0) { Stored = stored }, clock => Ask(leader, barrier, read =>
        {
            var utcMs = (clock as LogPage)?.Applied?.UtcMs ?? 0;
            _oracle.Told(utcMs, UtcMs);
            var members = _cluster.All.OrderBy(_ => _random.Next()).Select(node => node.Id).ToList();
            var proof = read is ReadAnswer.Value at ? new LogProof(utcMs, at.AppliedIndex) : null;
            var file = new MemoryStream();
            file.Write(LogFile.FirstLine);
            Continue(new(file, 0, stored, members, proof), file, stored);
        }));
    }

    private void Continue(ShardCopy copy, MemoryStream file, LogCursor stored)
    {
        if (copy.Next is var (member, request))
        {
            Ask(_cluster.Nodes[member], request, answer =>
            {
                copy.Receive(_plain.Of(answer));
                Continue(copy, file, stored);
            });
            return;
        }

        // A file that cannot be stored must not cost the next one its entries.
        if (copy.Section is { } section && (_isCalm || _random.Next(10) > 0))
            Store(section, file);
        foreach (var node in _cluster.All)
            Ask(node, new ReadLog(0, 0) { Stored = stored }, _ => { });
        if (!_isTakingBackup && (_ends.NeedsBackup || _random.Next(15) == 0))
            TakeBackup();
        Later(!_isCalm && _seed % 3 == 0 && _random.Next(8) == 0 ? 6000 : 600, Copy);
    }

    private void Store(LogSection section, MemoryStream file)
    {
        var log = new LogFile(MemoryFolder.Group, 0, [section]);
        log.WriteList(file);
        _folder.Add(UtcMs, LogFile.Extension, file.ToArray());
        if (_ends.Stored(log).Count > 0)
            _seen?.Add("a gap");
    }

    private void TakeBackup()
    {
        if (_cluster.Leader is not { } leader)
            return;
        var beganMs = UtcMs;
        _isTakingBackup = true;
        Ask(leader, GetBackup.Instance, answer =>
        {
            _isTakingBackup = false;
            if (answer is not BackupTaken { Snapshot.History: not null } taken)
                return;
            using var backup = WithoutRegisters.Of(taken);
            var name = _folder.Add(beganMs, StoredBackup.Extension, MemoryFolder.BytesOf(backup));
            _oracle.CheckRotation(() => _folder.Trim(name, keep: 2 + (_seed % 3)));
            _ends.BackedUp([StoredBackup.CursorOf(backup.Snapshot)]);
        }, 5 * AnswerLimit);
    }

    /// <summary>The answer comes after a delay, or it is null after the time limit.</summary>
    private void Ask(SimulatedNode node, IClientRequest request, Action<ClientAnswer?> then, TimeSpan? limit = null)
    {
        var (isAnswered, cluster) = (false, _cluster);
        cluster.After(node.IsUp ? limit ?? AnswerLimit : TimeSpan.Zero, () => Answer(null));
        node.Ask(new ClientCall(0, request, 0, IsForwarded: true), answer => Later(10, () => Answer(answer)));

        void Answer(ClientAnswer? answer)
        {
            if (!isAnswered && cluster == _cluster)
            {
                isAnswered = true;
                then(answer);
            }
        }
    }
}
