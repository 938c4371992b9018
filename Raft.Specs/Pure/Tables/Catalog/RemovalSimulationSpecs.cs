using System.Collections.Immutable;
using Raft.Actors.Machines;

namespace Raft.Specs.Pure.Tables.Catalog;

/// <summary>
/// Takes tables through random releases that add, remove and reuse names, with and without a line, and through
/// rollbacks. In the model, a name is removed if the running release lacks it, and was first deployed after it.
/// </summary>
[LargeData]
public sealed class RemovalSimulationSpecs
{
    private const string Bonus = "items.Bonus", Level = "items.Level", Notes = "notes", Ping = "command:ping";

    private static readonly string[] Names = [Bonus, Level, Notes, Ping];

    [Fact]
    public void No_reused_name_reads_old_values_and_each_release_that_has_run_can_return()
    {
        var seen = new HashSet<string>();
        foreach (var seed in Enumerable.Range(1, SpecRun.Seeds(6, 400)))
            seen.UnionWith(new Run(seed).Events());

        string[] expected =
        [
            "a refused reuse", "a revival", "a rollback", "a rollback of a removal", "a name after its drop",
            "a name after its rollback", "a withdrawn drop", "a canary",
        ];
        if (SpecRun.HasAllSeeds)
            Assert.Empty(expected.Except(seen));
    }

    /// <param name="Own">Its names.</param>
    /// <param name="Unrelated">The names that it lacks with a line.</param>
    /// <param name="Version">The version that it succeeds.</param>
    private sealed record Code(ImmutableSortedSet<string> Own, ImmutableSortedSet<string> Unrelated, int Version)
    {
        public string? Drops { get; init; }

        public string? Revives { get; init; }

        public bool HasIndex { get; init; }

        /// <summary>All that a node can see.</summary>
        public string Text => $"[{string.Join(' ', Own)}], unrelated [{string.Join(' ', Unrelated)}], "
            + $"after {Version}, drops {Drops}, revives {Revives}, index {HasIndex && Has(Bonus)}";

        public bool Has(string name) => Own.Contains(name);

        public void Declare(OpenTables release)
        {
            _ = (Has(Bonus), Has(Level), HasIndex) switch
            {
                (false, false, _) => release.Has<int, Bare>(),
                (false, true, _) => release.Has<int, WithLevel>(),
                (true, false, false) => release.Has<int, WithBonus>(),
                (true, false, true) => release.Has<int, Indexed>(),
                (true, true, false) => release.Has<int, WithBoth>(),
                (true, true, true) => (RaftTable)release.Has<int, IndexedWithBoth>(),
            };
            if (Has(Notes))
                release.Has<int, int>(Notes);
            if (Has(Ping))
                release.Does((PingCommand _) => { });
            if (Version > 1)
                release.Follows(Version);
            if (Drops is not null)
                release.Drops(Drops, Version + 1);
            if (Revives is not null)
                release.Revives(Revives);
            Unrelated.ToList().ForEach(release.Lacks);
        }
    }

    private sealed class Run(int seed) : TableBench
    {
        private readonly Random _random = new(seed);
        private readonly List<string> _story = [];
        private readonly HashSet<string> _events = [], _removed = [], _dropped = [];
        private readonly List<Code> _led = [];

        /// <summary>The stored names, each with the step that has stored it.</summary>
        private readonly Dictionary<string, int> _stored = [];

        /// <summary>The step in which each text was first deployed.</summary>
        private readonly Dictionary<string, int> _firstSteps = [];

        private Code _running = new([], [], 1);
        private int _step, _version = 1;

        public HashSet<string> Events()
        {
            RollOut(Edited(Edited(_running)));
            for (_step = 1; _step < 25; _step++)
            {
                switch (_random.Next(10))
                {
                    case < 2: RollBack(); break;
                    case < 4 when _running.Drops is { } name: ActivateDrop(name); break;
                    default: RollOut(Edited(_random.Next(2) == 0 ? _running : Edited(_running))); break;
                }
            }

            return _events;
        }

        private Code Edited(Code code)
        {
            var name = Names[_random.Next(Names.Length)];
            code = code with
            {
                Unrelated = _random.Next(3) == 0 ? [] : code.Unrelated.Remove(name),
                Drops = code.Drops == name || _random.Next(3) == 0 ? null : code.Drops,
                Revives = null,
                HasIndex = _random.Next(4) == 0,
            };
            if (!code.Has(name))
                return code with { Own = code.Own.Add(name) };
            code = code with { Own = code.Own.Remove(name) };
            return _random.Next(3) switch
            {
                0 => code,
                1 => code with { Unrelated = code.Unrelated.Add(name) },
                _ => code with { Drops = name },
            };
        }

        private void RollOut(Code code)
        {
            // The same text as before is a rollback, whatever its authors mean.
            var reused = _firstSteps.ContainsKey(code.Text) ? [] : _removed.Where(code.Has).Order().ToList();
            var refusal = Start(code);
            if (reused is [var first, ..] && code.Revives != first)
            {
                Require(refusal is not null, $"the old values of {first} come back");
                if (reused.Count == 1 && refusal!.StartsWith($"'{first}' was removed", StringComparison.Ordinal))
                {
                    _events.Add("a refused reuse");
                    RollOut(_random.Next(2) == 0 ? code with { Revives = first } : _running);
                    return;
                }
            }
            else
            {
                Require(refusal?.Contains("was removed") != true, $"a sound release is refused: {refusal}");
            }

            // It may have been refused as a rename. A canary only declares its names, and is then withdrawn.
            var isCanary = refusal is null && _step > 0 && _random.Next(6) == 0;
            if (isCanary)
                _events.Add("a canary");
            if (refusal is not null || isCanary)
                Return(_running);
            else
                Lead(code);
        }

        private void RollBack()
        {
            var code = _led[Math.Max(0, _led.Count - 2 - _random.Next(3))];
            _events.Add(_removed.Any(code.Has) ? "a rollback of a removal" : "a rollback");
            Return(code);
        }

        private void Return(Code code)
        {
            var refusal = Start(code);
            Require(refusal?.Contains("was removed") != true, $"a release that has run cannot return: {refusal}");
            if (refusal is null)
                Lead(code);
            else if (code.Text != _running.Text)
                Return(_running);
            else
                Require(false, $"the running release is locked out: {refusal}");
        }

        private void ActivateDrop(string name)
        {
            _story.Add($"activate the drop of {name}");
            Activate(++_version);
            _stored.Remove(name);
            _removed.Remove(name);
            _dropped.Add(name);
            _led.Clear();
            Return(_running with { Drops = null, Version = _version });
        }

        private string? Start(Code code)
        {
            _story.Add($"start {code.Text}");
            var revision = Engine.Binding.Catalog.Revision;
            Deploy(code.Declare);
            if (Engine.Mismatch is null && Engine.Binding.Catalog.Revision > revision)
                _firstSteps.TryAdd(code.Text, _step);
            foreach (var name in Engine.Mismatch is null ? code.Own : [])
                _stored.TryAdd(name, _step);
            return Engine.Mismatch;
        }

        private void Lead(Code code)
        {
            _story.Add("it leads");
            FinishChores();
            _firstSteps.TryAdd(code.Text, _step);
            Note("a revival", code.Revives is not null);
            Note("a withdrawn drop", _running.Drops is not null && code.Drops is null && _led is not []);
            Note("a name after its drop", _dropped.Any(code.Has));
            Note("a name after its rollback", _stored.Any(one =>
                code.Has(one.Key) && one.Value < _step && !_running.Has(one.Key) && !_removed.Contains(one.Key)));
            _removed.RemoveWhere(code.Has);
            _removed.UnionWith(
                from one in _stored
                where !code.Has(one.Key) && one.Value <= _firstSteps[code.Text]
                where one.Key != Ping || code.Drops == Ping || code.Unrelated.Contains(Ping)
                select one.Key);
            _led.Add(_running = code);
        }

        private void Note(string what, bool hasHappened)
        {
            if (hasHappened)
                _events.Add(what);
        }

        private void Require(bool holds, string otherwise) =>
            Assert.True(holds, $"seed {seed}: {otherwise}, after\n{string.Join('\n', _story)}");
    }

    private sealed record Bare(string Name);

    private sealed record WithLevel(string Name, int Level = 0);

    private sealed record WithBonus(string Name, int Bonus = 0);

    private sealed record Indexed(string Name, [RaftIndex] int Bonus = 0);

    private sealed record WithBoth(string Name, int Level = 0, int Bonus = 0);

    private sealed record IndexedWithBoth(string Name, int Level = 0, [RaftIndex] int Bonus = 0);

    [RaftType("ping")]
    private sealed record PingCommand : IRaftCommand;
}
