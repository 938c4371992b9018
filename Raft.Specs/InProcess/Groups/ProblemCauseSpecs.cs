using Raft.Actors;
using Raft.Actors.Client;
using Raft.Actors.Machines;
using Raft.Actors.Protocol;
using Raft.Actors.Store;
using Raft.Specs.InProcess.Fixtures;
using Raft.Testing.VirtualTime;

namespace Raft.Specs.InProcess.Groups;

/// <summary>The list of problems names what will stop a group, and the cause in place of its consequence.</summary>
public sealed class ProblemCauseSpecs
{
    [Theory]
    [InlineData("secret.text", "wrong-secret", "majority")]
    [InlineData("cluster-id", "wrong-cluster", "majority")]
    [InlineData("secret.text", "wrong-secret", "all")]
    public async Task A_running_member_with_a_wrong_setting_is_not_called_silent(
        string key, string code, string founders)
    {
        var started = 0;
        await using var hosts = new GroupHosts(
            3, _ => $"raft {{ founders = {founders}, {key} = the-value-number-{started++ / 2} }}");
        var nodes = hosts.Start($"{code}-{founders}", () => new Ward.Counter());

        await Wait.Until(
            "both sides blame the third node",
            () => CodesOfThird(nodes[..2]).SequenceEqual([code]) && CodesOfThird(nodes[2..]).Contains(code),
            () => string.Join('\n', nodes.SelectMany(node => node.Problems())));

        Assert.All(ProblemsOf(nodes[2..]), problem => Assert.NotEqual(ProblemCode.MemberSilent, problem.Code));
    }

    [Theory]
    [InlineData("image")]
    [InlineData("record")]
    public void A_snapshot_that_was_not_saved_is_a_problem_until_one_is(string failing)
    {
        using var ward = new Ward("unsaved");
        var machine = new OnFullDisk { HasRoom = failing != "image" };
        var node = ward.Start(nodes: 1, machine: _ => machine);
        var disk = ward.Cluster.World.Disk.Faults;
        ward.Count();
        disk.Rule = (_, step) => new(step == DiskOperation.Save ? FaultKind.Fail : FaultKind.None);

        ward.Cluster.Wait(node.Group().Client.TakeSnapshot(Ward.Limit));
        ward.Pass(30);

        var problem = Assert.Single(node.Group().Problems());
        Assert.Equal(ProblemCode.SnapshotsFailing, problem.Code);
        machine.HasRoom = true;
        disk.Rule = (_, _) => new(FaultKind.None);
        ward.Type(problem.Command!);
        ward.Pass(5);
        Assert.Empty(node.Group().Problems());
    }

    [Fact]
    public void A_disk_becomes_too_small_as_the_next_snapshot_grows()
    {
        using var ward = new Ward("growing");
        var node = ward.Start(nodes: 1, machine: _ => new KeyValueMachine());
        node.ImagesOf(ward.Group).FreeBytes = (8 << 20) + 100_000;
        ward.Pass(5);
        Assert.Empty(node.Group().Problems());

        ward.Cluster.Wait(new KeyValueStore(node.Group().Client).Execute(
            Transaction.Of(new Operation.Put(new byte[1], new byte[200_000])), null, Ward.Limit));
        ward.Pass(5);

        Assert.Equal(ProblemCode.DiskLow, Assert.Single(node.Group().Problems()).Code);
    }

    [Fact]
    public void A_printed_cure_keeps_the_files_of_its_caller_and_never_shows_a_token()
    {
        var problem = new Raft.AspNetCore.GroupProblemBody(
            "disk-lost", "critical", "a", "…", "…", "raft add a a:1");

        Assert.EndsWith(
            " add a a:1 --nodes https://b --token-file admin.token --ca ca.pem",
            Cure("--ca ca.pem --token-file admin.token"), StringComparison.Ordinal);
        Assert.EndsWith("https://b --token TOKEN", Cure("--token secret"), StringComparison.Ordinal);

        string Cure(string typed)
        {
            var access = new Raft.Host.Cli.AccessOptions();
            var verb = new System.CommandLine.Command("status");
            access.AddTo(verb);
            return Raft.Host.Cli.ProblemLines.Of(problem, "https://b", access.Given(verb.Parse(typed))).Last();
        }
    }

    private static IReadOnlyList<GroupProblem> ProblemsOf(RaftGroup[] answering) =>
        answering[0].Judge.Of([.. answering.Select(node => node.KnownStatus())]);

    private static IEnumerable<string> CodesOfThird(RaftGroup[] answering) =>
        ProblemsOf(answering).Where(problem => problem.Member?.Value == "h2").Select(problem => problem.Code.Name());

    private sealed class OnFullDisk : IStateMachine, IMachineImage
    {
        public bool HasRoom { get; set; }

        public ReadOnlyMemory<byte> Apply(CommandContext context, ReadOnlyMemory<byte> command) => default;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => default;

        public IMachineImage Capture() => this;

        public void Restore(Stream image) => image.ReadByte();

        public void WriteTo(Stream target) =>
            target.WriteByte(HasRoom ? (byte)1 : throw new IOException("No space left on device"));
    }
}
