using Mono.Cecil;
using Raft.Actors.Machines;
using static Raft.Specs.Rules.Tidy.TidySpecs;

namespace Raft.Specs.Rules.Tidy;

/// <summary>
/// A seed replays, and replicas agree, only if the code gets the time, random numbers and I/O from its caller. These
/// specs follow the calls in the compiled code, so a helper in another folder or an alias hides nothing.
/// </summary>
[Collection(nameof(CompiledCode))]
public sealed class PuritySpecs
{
    // Each is the beginning of a name in CallGraph.ForeignUses.
    private static readonly string[] ClocksAndChance =
    [
        "System.DateTime::get_Now", "System.DateTime::get_UtcNow", "System.DateTime::get_Today",
        "System.DateTimeOffset::get_Now", "System.DateTimeOffset::get_UtcNow", "System.TimeProvider::get_System",
        "System.Environment::get_TickCount", "System.Diagnostics.Stopwatch", "System.Timers.",
        "System.Threading.Timer::", "System.Threading.PeriodicTimer", "System.Threading.Thread::Sleep",
        "System.Threading.Tasks.Task::Delay", "System.Random::.ctor/0", "System.Random::get_Shared",
        "System.Guid::NewGuid", "System.Guid::CreateVersion7", "System.Security.Cryptography.RandomNumberGenerator",
    ];

    private static readonly string[] Surroundings =
    [
        "Akka.", "System.Console", "System.Net.Sockets.", "System.Net.Http.", "System.Net.Dns::",
        "System.Diagnostics.Process", "System.Environment::Get", "System.Environment::get_Process",
        "System.Environment::get_MachineName", "System.TimeZoneInfo", "System.GC::Get", "System.Threading.Thread::",
        "System.Threading.ThreadPool", "System.Threading.Tasks.Task::Run", "System.Threading.Tasks.TaskFactory",
        "System.Threading.Tasks.Parallel", "System.Linq.ParallelEnumerable", "System.TimeProvider",
    ];

    private static readonly string[] Files =
    [
        "System.IO.File::", "System.IO.FileStream::.ctor", "System.IO.FileInfo", "System.IO.Directory::",
        "System.IO.DirectoryInfo", "System.IO.DriveInfo", "System.IO.RandomAccess", "Microsoft.Data.", "SQLitePCL.",
    ];

    private static readonly string[] Concurrency = ["System.Threading.", "System.Runtime.CompilerServices.Async"];

    private static readonly string[] Impure = [.. ClocksAndChance, .. Surroundings, .. Files];

    // No decision and no state depends on these.
    private static readonly (string File, string Member)[] Allowed =
    [
        ("AkkaFormat.cs", "Akka."),                                 // the serializers that a TypedMachine chose
        ("StreamedState.cs", "System.Threading.Thread::"),          // checks an image while it is written
        ("AdminMessages.cs", "System.Threading.Tasks.Task::Run"),   // releases a backup that nobody waits for
        ("DurableFile.cs", "System.Guid::NewGuid"),                 // names an unfinished file
        ("DurableFile.cs", "System.DateTime::get_UtcNow"),          // finds an abandoned one
        ("NodeSetup.cs", "System.TimeProvider::get_System"),        // a default, which virtual time replaces
        ("UserView.cs", "System.TimeProvider::Get"),                // expires tokens on this node between entries
    ];

    [Fact]
    public void The_consensus_is_pure_and_has_no_lock_and_no_task() =>
        Nothing(Offences(CompiledCode.Library.In("Core/Consensus/"), [.. Impure, .. Concurrency]));

    [Fact]
    public void The_core_is_pure() => Nothing(Offences(CompiledCode.Library.In("Core/"), Impure));

    [Theory]
    [InlineData("Runtime/Node/Peers/Windows/HostWindow.cs")]
    [InlineData("Tables/Corrections/CorrectionRun.cs")]
    [InlineData("Groups/Autopilot/AutopilotDriver.cs")]
    [InlineData("Groups/Autopilot/DowningRule.cs")]
    [InlineData("Groups/Bootstrap/FoundingCheck.cs")]
    [InlineData("Groups/Bootstrap/BootstrapRequest.cs")]
    [InlineData("Groups/Shards/Restore/RestoreLoss.cs")]
    [InlineData("Groups/Backups/BackupRotation.cs")]
    [InlineData("Groups/Backups/BackupSchedule.cs")]
    [InlineData("Groups/Backups/Log/LogEnds.cs")]
    [InlineData("Groups/Backups/Log/ShardCopy.cs")]
    [InlineData("Groups/Shards/EmptyShardCheck.cs")]
    [InlineData("Groups/Shards/Placement/PlacementHost.cs")]
    [InlineData("Groups/Shards/Placement/Plan/")]
    [InlineData("Groups/Shards/Restore/ReplicaSteps.cs")]
    [InlineData("Groups/Shards/Restore/ShardRestoreDriver.cs")]
    [InlineData("Groups/Shards/Restore/ShardRestorePlan.cs")]
    public void The_decisions_of_a_feature_in_a_later_wing_are_pure(string path) =>
        Nothing(Offences(CompiledCode.Library.In(path), Impure));

    [Fact]
    public void Every_state_machine_is_pure_except_for_the_files_of_its_state()
    {
        var machines = CompiledCode.Shipped.SelectMany(code => code.Types).Where(IsMachine).ToList();

        Assert.Empty(((string[])["KeyValueMachine", "ContainerMachine", "HostMachine"]).Except(
            machines.Select(type => type.Name)));
        // UserView notes in a file that the node needs tokens. The state machine never reads that note.
        Nothing(Offences(machines, [.. ClocksAndChance, .. Surroundings])
            .Concat(Offences(machines, Files, borders: ["Raft.Actors/Runtime/Storage/", "/Disk/", "/UserView.cs"])));
    }

    [Fact]
    public void The_watch_engine_is_pure_and_has_no_lock_and_no_task() => Nothing(Offences(
        CompiledCode.Host.In("Store/Watches/").Except(CompiledCode.Host.In("Store/Watches/WatchHub.cs")),
        [.. Impure, .. Concurrency]));

    [Fact]
    public void A_node_gets_its_clock_and_its_random_numbers_from_outside() => Nothing(
        Offences(CompiledCode.Library.In("Runtime/Node/"), ClocksAndChance)
            .Where(offence => offence.StartsWith("Raft.Actors/Runtime/Node/", StringComparison.Ordinal)));

    [Fact]
    public void A_use_is_found_behind_a_lambda_an_override_an_iterator_and_a_static_field()
    {
        var planted = CompiledCode.Of("Raft.Specs").Module.GetType($"{typeof(PuritySpecs)}/{nameof(Planted)}");

        var offence = Assert.Single(Offences([planted], Impure));

        Assert.StartsWith(
            "Raft.Specs/Rules/Tidy/PuritySpecs.cs uses System.DateTime::get_UtcNow: Planted.Apply -> ", offence,
            StringComparison.Ordinal);
    }

    private static bool IsMachine(TypeDefinition type) =>
        type.Interfaces.Any(one => one.InterfaceType.Name == nameof(IStateMachine))
        || (type.BaseType is { } parent && CompiledCode.IsOurs(parent) && IsMachine(parent.Resolve()));

    private static IEnumerable<string> Offences(
        IEnumerable<TypeDefinition> roots, string[] banned, params string[] borders)
    {
        var graph = new CallGraph(roots, borders);
        return from use in graph.ForeignUses.Distinct()
               where banned.Any(start => use.Member.StartsWith(start, StringComparison.Ordinal))
               let file = CompiledCode.PathOf(use.By.DeclaringType) ?? "generated code"
               where !Allowed.Any(one => Path.GetFileName(file) == one.File
                   && use.Member.StartsWith(one.Member, StringComparison.Ordinal))
               select $"{file} uses {use.Member}: {graph.PathTo(use.By)}";
    }

    private static class Planted
    {
        public static Func<object> Apply() => () => new Helper();
    }

    private sealed class Helper
    {
        public override string ToString() => string.Concat(Times());

        private static IEnumerable<DateTime> Times()
        {
            yield return Clock.Started;
        }
    }

    private static class Clock
    {
        public static readonly DateTime Started = DateTime.UtcNow;
    }
}
