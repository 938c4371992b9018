using Raft.Actors.Machines;
using Raft.Actors.Replicated;
using Raft.Persistence;
using Raft.Persistence.Machine;

namespace Raft.Specs.Rules.Docs;

/// <summary>The table of the kinds of state machine comes from the abilities by which a node treats them.</summary>
public sealed class KindsPageSpecs
{
    [Fact]
    public void The_table_has_the_abilities_of_each_kind()
    {
        using var tables = new Shop.FirstDay.BoxOffice();
        using var journal = new JournalMachine { SupportedBytes = JournalMember.SupportedBytes };
        using var store = new KeyValueMachine();
        (string Name, IStateMachine Machine)[] kinds =
        [
            ("[tables](tables.md)", tables), ("[`RaftMachine`](machines.md)", new Shop.Bank()),
            ("[`TypedMachine`](mutable.md)", new Shop.Mutable.Bank()),
            ("[collections](collections.md)", new ContainerMachine()), ("[the journal](persistence.md)", journal),
            ("[the store](store.md)", store),
        ];
        (string Subject, Func<MachineAbilities, string> Of)[] rows =
        [
            ("**Durability:** the log holds", can => can.WritesResults ? "changed rows" : "commands"),
            ("**Divergence:** the nodes compare",
                can => can is { Hashed: null, Immutable: null } ? "replies" : "state and replies"),
            ("**Size:** a large state is", can => can.Scrub is null ? "in memory" : "on disk"),
            ("[the memory plan](memory.md) counts its size", can => can.Scrub is null ? $"× {can.Copies}" : "÷ 512"),
            ("by default, the node warns above",
                can => can.SupportedBytes == long.MaxValue ? "-" : $"{can.SupportedBytes >> 30} GiB"),
            ("**Backups** can be [exported to SQL](export.md), and can have [a log](undo.md)", can => YesIf(can.WritesResults)),
            ("**Changes:** a new release of your code", can => can.IsBuiltIn
                ? "leaves stored data alone"
                : "[replays old commands](replay.md)"),
            ("commands can start [timers and effects](effects.md)", can => YesIf(can.PendingWork is not null)),
            ("an operator can [skip an entry](repairs.md#a-command-that-stops-every-node)",
                can => YesIf(!can.WritesResults)),
        ];

        GeneratedTable.Expect<KindsPageSpecs>(
            "Raft.Actors/docs/kinds.md", "kinds", ["subject", .. kinds.Select(kind => kind.Name)],
            rows.Select(row => (string[])[row.Subject, .. kinds.Select(kind => row.Of(kind.Machine.Abilities))]));

        static string YesIf(bool holds) => holds ? "yes" : "no";
    }
}
