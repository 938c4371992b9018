using Mono.Cecil;
using static Raft.Specs.Tidy.TidySpecs;

namespace Raft.Specs.Tidy;

/// <summary>The compiled code keeps to the layers that the diagram in DESIGN.md shows.</summary>
[Collection(nameof(CompiledCode))]
public sealed class LayerSpecs
{
    [Theory]
    [InlineData("Raft.Actors")]
    [InlineData("Raft.Host")]
    public void Each_folder_is_in_a_layer_and_uses_no_layer_above_it(string project)
    {
        var (uses, layers) = (UsesIn(project), LayersOf(project));

        Nothing(uses.SelectMany(use => new[] { use.From, use.To }).Except(layers.Keys)
            .Select(folder => $"the diagram in DESIGN.md lacks {folder}/"));
        Nothing(layers.Keys.Where(folder => !Directory.Exists(Path.Combine(Repository.Root, project, folder))));
        Nothing(uses.Where(use => layers[use.To].Row < layers[use.From].Row));
    }

    [Theory]
    [InlineData("Raft.Actors")]
    [InlineData("Raft.Host")]
    public void Folders_have_no_cyclic_dependencies(string project) => Nothing(Cycles(UsesIn(project)));

    [Fact]
    public void A_cycle_is_reported_with_a_file_for_each_step()
    {
        Use[] cycle = [new("P/A/One.cs", "P/B/C/Two.cs"), new("P/B/C/Two.cs", "P/A/Three.cs")];

        Assert.Equal(cycle, Cycles([new("P/Top.cs", "P/A/One.cs"), .. cycle, new("P/A/One.cs", "P/D/Low.cs")]));
    }

    [Fact]
    public void Applications_use_the_core_as_a_state_machine_of_a_user_does()
    {
        var layers = LayersOf("Raft.Actors");
        var uses = UsesIn("Raft.Actors").Where(use => layers[use.From].Name == "applications")
            .Concat(UsesIn("Raft.Persistence").Where(use => IsJournalMachine(use.File))).ToList();

        Assert.Contains(uses, use => use.To == "Client");
        Assert.Contains(uses, use => IsJournalMachine(use.File));
        Nothing(uses.Where(use => layers[use.To].Name == "hosting"));
        // Storage/State has the checked files for their own state.
        Nothing(uses.Where(use => layers[use.To].Name is "pure core" or "actors" && use.To != "Client"
            && !use.Used.Contains("/Storage/State/", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_state_machine_of_the_journal_does_not_use_its_plug_ins() => Nothing(AllUsesIn("Raft.Persistence")
        .Where(use => IsJournalMachine(use.File) && use.To == "Persistence" && !IsJournalMachine(use.Used)));

    [Fact]
    public void The_protocols_do_not_use_each_other() => Nothing(UsesIn("Raft.Host").Where(use =>
        use.To is "Http" or "Etcd"
        && use.File.Split('/') is [_, "Http" or "Etcd", ..] or [_, "Course", "Classic" or "Controller", ..]));

    [Theory]
    [InlineData("Http/")]
    [InlineData("Etcd/")]
    [InlineData("Server/")]
    [InlineData("Course/Classic/")]
    [InlineData("Course/Controller/")]
    public void A_protocol_reaches_the_store_only_through_the_service(string folder) => Nothing(
        from type in CompiledCode.Host.In(folder)
        from member in CompiledCode.MembersUsedBy(type).Where(IsOfTheService)
        select $"{CompiledCode.PathOf(type)} uses {member}");

    // The keys, their changes, and the decision about rights.
    private static bool IsOfTheService(MemberReference member) =>
        member is MethodReference { HasThis: true } && (member.DeclaringType.Name, member.Name) is
        ("IKeyValueStore" or "ITransactionStore" or "IServedStore" or "KeyValueStore" or "KeyValueMachine", _)
        or ("WatchHub", "get_Engine" or "Capture" or "NewMachine") or ("WatchSession", "Add")
        or ("Access", "May" or "MaySomewhere");

    /// <summary>Removes the folders that nothing uses or that use nothing, until only cycles are left.</summary>
    private static List<Use> Cycles(List<Use> uses)
    {
        var inner = uses.DistinctBy(use => (use.From, use.To))
            .Where(use => uses.Any(one => one.To == use.From) && uses.Any(one => one.From == use.To)).ToList();
        return inner.Count == uses.Count ? inner : Cycles(inner);
    }

    private static bool IsJournalMachine(string file) =>
        file.StartsWith("Raft.Actors/Persistence/Machine/", StringComparison.Ordinal);

    private static List<Use> UsesIn(string project) => [.. AllUsesIn(project).Where(use => use.From != use.To)];

    // The program may use any part of the library, so only the journal's uses of other assemblies count.
    private static IEnumerable<Use> AllUsesIn(string project) =>
        (from type in CompiledCode.Of(project).Types
         from used in CompiledCode.TypesUsedBy(type)
         where used is TypeDefinition || project == "Raft.Persistence"
         let path = CompiledCode.PathOf(used)
         where path is not null
         select new Use(CompiledCode.PathOf(type)!, path)).Distinct();

    /// <summary>The rows of the diagram below the name of a project: a layer, and its folders.</summary>
    private static Dictionary<string, (int Row, string Name)> LayersOf(string project)
    {
        var layers = File.ReadLines(Path.Combine(Repository.Root, "Raft.Actors", "DESIGN.md"))
            .SkipWhile(line => line != $"{project}/").Skip(1).TakeWhile(line => line.StartsWith(' '))
            .Select(line => line.Split("  ", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            .SelectMany((cells, row) => cells[1].Split(' ').Select(folder => (folder.TrimEnd('/'), (row, cells[0]))))
            .ToDictionary();
        layers.TryAdd(".", (-1, "entry point"));
        return layers;
    }

    /// <summary>A file that uses a file in another top folder. The files beside the folders are in ".".</summary>
    private sealed record Use(string File, string Used)
    {
        public string From { get; } = FolderOf(File);

        public string To { get; } = FolderOf(Used);

        public override string ToString() => $"{File} uses {Used}";

        private static string FolderOf(string path) => path.Split('/') is [_, var folder, _, ..] ? folder : ".";
    }
}
