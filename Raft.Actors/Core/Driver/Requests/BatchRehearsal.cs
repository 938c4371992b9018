using Raft.Actors.Machines;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Runs a batch on the leader before it is appended (a <em>rehearsal</em>: see <see cref="IRehearsal"/>). A second
/// applier, with its own copy of the sessions, runs ahead to the end of the log. Duplicates are thus filtered out as
/// they will be after the commit, and the machine sees exactly the same commands both times.
/// </summary>
internal sealed class BatchRehearsal(
    INodeState node, INodeThread thread, IRehearsal machine, TurnObserver observer, Random random) : ILeaderInputs
{
    /// <summary>A batch of results ends after this time, so that heartbeats and reads get their turn.</summary>
    private static readonly TimeSpan LongestBatch = TimeSpan.FromMilliseconds(10);

    private Applier? _ahead;
    private long _term;
    private bool _isInLog;
    private bool _isTrial;                      // the last command ran with a level that the log does not have
    private int _missingLevel;
    private ReadOnlyMemory<byte> _payload;

    public long SpareBytes { get; private set; }

    public long? BatchUtcMs { get; private set; }

    bool ILeaderInputs.Records => _ahead!.LibraryLevel >= FeatureLevel.Records;

    bool ILeaderInputs.HasSafeDefaults => _ahead!.LibraryLevel >= FeatureLevel.SafeDefaults;

    int ILeaderInputs.MaxCommandBytes => node.Settings.Consensus.MaxCommandBytes;

    string? ILeaderInputs.WhyFull => node.DiskRoom.WhyFull;

    string? ILeaderInputs.History => Consensus.HistoryIdentity.TextOf(node.Ledger);

    /// <summary>Returns what the log gets for a batch: see <see cref="Consensus.Replica.Rehearse"/>.</summary>
    /// <exception cref="InvalidOperationException">This node cannot continue, and must stop.</exception>
    public (IReadOnlyList<LogEntry> Ready, FeatureLevel Needed) Run(IReadOnlyList<LogEntry> batch)
    {
        try
        {
            return RunAll(batch);
        }
        catch (InvalidOperationException broken) when (DamagedFileException.In(broken) is not null)
        {
            _ahead = null;
            thread.Repairs(broken);
            return ([], default);
        }
    }

    private (IReadOnlyList<LogEntry> Ready, FeatureLevel Needed) RunAll(IReadOnlyList<LogEntry> batch)
    {
        if (_ahead is null || _term != node.Ledger.Term || _ahead.AppliedIndex < node.Applier.AppliedIndex)
        {
            machine.Begin();
            (_ahead, _term) = (node.Applier.Fork(Execute), node.Ledger.Term);
        }

        while (_ahead.AppliedIndex < node.Ledger.Log.LastIndex)
            Run(node.Ledger.Log[_ahead.AppliedIndex + 1], isInLog: true);
        var entries = new LogEntry[batch.Count];
        SpareBytes = node.Settings.Consensus.MaxBatchBytes;
        BatchUtcMs = machine.WritesResults ? node.WallClock.Confirmed() : null;
        TimeSpan? until = machine.WritesResults ? node.Now + LongestBatch : null;
        for (var i = 0; i < entries.Length; i++)
        {
            if (i > 0 && until is not null && (SpareBytes <= 0 || node.Now > until))
                return (entries[..i], default);
            entries[i] = Run(batch[i], isInLog: false);
            SpareBytes -= entries[i].Payload.Length - batch[i].Payload.Length;
            if (_missingLevel == 0 && !_isTrial)
                continue;
            _ahead = null;                      // it has applied a command that the log does not get in this way
            // Ask for the level of the rewritten payload. A rejected command is logged as its reason only, which every
            // version can read, so it needs no higher level.
            var needed = new FeatureLevel(node.Applier.LevelOf(entries[i].Payload), _missingLevel)
                .Beyond(node.Ledger.Configuration.Levels);
            return (entries[..(needed == default ? i + 1 : i)], needed);
        }

        return (entries, default);
    }

    bool ILeaderInputs.MayUse(int level)
    {
        var isKnown = node.Role.Replica.Levels.Refuse(new(level, 0), isNewLeader: false) is null;
        _isTrial |= isKnown && level > node.Ledger.Configuration.Level;
        return isKnown;
    }

    long? ILeaderInputs.UtcMs() => HasLevel(FeatureLevel.Stamps) ? node.WallClock.Agreed(isForCommand: true) : null;

    byte[] ILeaderInputs.NewSeed()
    {
        var seed = new byte[ILeaderInputs.SeedBytes];
        if (HasLevel(FeatureLevel.Stamps))
            random.NextBytes(seed);
        return seed;
    }

    private bool HasLevel(int level)
    {
        if (level > node.Ledger.Configuration.LibraryLevel)
            _missingLevel = level;
        return _missingLevel == 0;
    }

    private LogEntry Run(LogEntry entry, bool isInLog)
    {
        (_isInLog, _payload, _missingLevel, _isTrial) = (isInLog, entry.Payload, 0, false);
        _ahead!.GrantsLevel = !isInLog;
        if (_ahead.TryApply(entry, out _) is { } broken)
            throw new InvalidOperationException(ApplyFailure.Explain(entry, broken, _ahead), broken);
        return _payload.Equals(entry.Payload) ? entry : entry with { Payload = _payload };
    }

    private CommandAnswer Execute(CommandContext context, ReadOnlyMemory<byte> command)
    {
        _isTrial = context.Level > node.Ledger.Configuration.Level;
        (_payload, var result, var failure, var bug, var isDeferred) =
            machine.Rehearse(context, command, _isInLog, this);
        if (bug is not null && _missingLevel == 0)
            observer.HandlerThrew(failure ?? $"a handler threw {bug.GetType().Name}: {bug.Message}", bug);
        return failure is null ? new CommandAnswer.Committed(context.Index, context.Term, result)
            : isDeferred ? new CommandAnswer.NotCommitted(failure)
            : new CommandAnswer.Failed(context.Index, context.Term, failure);
    }
}
