using Mono.Cecil;
using Raft.Specs.Tools.Fixtures;
using static Raft.Specs.Rules.Tidy.TidySpecs;

namespace Raft.Specs.Rules.Tidy;

/// <summary>The compiled code keeps to the layers that the diagram in DESIGN.md shows.</summary>
[Collection(nameof(CompiledCode))]
public sealed class LayerSpecs
{
    private static readonly string[] Wings = ["Core", "Typed", "Runtime", "Tables", "Groups", "Stores", "Hosting"];

    [Fact]
    public void The_map_has_exactly_the_folders_of_the_library_and_of_the_specs()
    {
        var library = FoldersIn("Raft.Actors").Except(["samples"])
            .Concat(Wings.SelectMany(wing => FoldersIn($"Raft.Actors/{wing}").Select(room => $"{wing}/{room}")));

        Assert.Equal(Wings, MapOf("Raft.Actors").Where(folder => !folder.Contains('/')).Take(Wings.Length));
        Assert.Equal(MapOf("Raft.Actors").Order(), library.Order());
        Assert.Equal(MapOf("Raft.Specs").Order(), FoldersIn("Raft.Specs").Order());
        Nothing(Directory.GetFiles(Path.Combine(Repository.Root, "Raft.Actors"), "*.cs"));
    }

    [Fact]
    public void A_wing_uses_only_those_before_it() => Nothing(UsesIn("Raft.Actors")
        .Where(use => Array.IndexOf(Wings, use.To.Split('/')[0]) > Array.IndexOf(Wings, use.From.Split('/')[0])));

    [Fact]
    public void The_core_is_free_of_Akka() => Nothing(
        from type in CompiledCode.Library.In("Core/")
        from used in CompiledCode.TypesUsedBy(type)
        where used.Scope.Name.StartsWith("Akka", StringComparison.Ordinal)
        select $"{CompiledCode.PathOf(type)} uses {used}");

    [Theory]
    [InlineData("Pure", "Simulation", "Operations")]
    [InlineData("InProcess", "AkkaFacts", "Samples")]
    public void The_folders_of_specs_have_the_names_of_the_product(string kind, params string[] others) => Nothing(
        from file in Repository.Files($"Raft.Specs/{kind}", ".cs")
        let folders = file.Path.Split('/')[2..^1]
        let product = folders is ["Host", .. var rest] ? rest.Prepend("Raft.Host") : folders.Prepend("Raft.Actors")
        where folders is [] || !(others.Contains(folders[0]) || folders.Contains("Fixtures")
            || Directory.Exists(Path.Combine([Repository.Root, .. product])))
        select file.Path);

    [Fact]
    public void Each_folder_of_the_program_is_in_a_layer_and_uses_no_layer_above_it()
    {
        var (uses, layers) = (UsesIn("Raft.Host"), LayersOfTheProgram());

        Nothing(uses.SelectMany(use => new[] { use.From, use.To }).Except(layers.Keys)
            .Select(folder => $"the diagram in DESIGN.md lacks {folder}/"));
        Nothing(layers.Keys.Where(folder => !Directory.Exists(Path.Combine(Repository.Root, "Raft.Host", folder))));
        Nothing(uses.Where(use => layers[use.To] < layers[use.From]));
    }

    [Theory]
    [InlineData("Raft.Actors")]
    [InlineData("Raft.Host")]
    public void Folders_have_no_cyclic_dependencies(string project) => Nothing(Cycles(UsesIn(project)));

    [Theory]
    [InlineData("Tables")]
    [InlineData("Typed")]
    public void Nor_have_those_inside_these_wings(string wing) => Nothing(Cycles(
    [
        .. from use in AllUsesIn("Raft.Actors")
           where (use.From, use.To) == (wing, wing)
           let inner = new Use(use.File["Raft.Actors/".Length..], use.Used["Raft.Actors/".Length..])
           where inner.From != inner.To
           select inner,
    ]));

    [Fact]
    public void A_cycle_is_reported_with_a_file_for_each_step()
    {
        Use[] cycle = [new("P/A/One.cs", "P/B/C/Two.cs"), new("P/B/C/Two.cs", "P/A/Three.cs")];

        Assert.Equal(cycle, Cycles([new("P/Top.cs", "P/A/One.cs"), .. cycle, new("P/A/One.cs", "P/D/Low.cs")]));
    }

    [Fact]
    public void Applications_use_the_core_as_a_state_machine_of_a_user_does()
    {
        var uses = UsesIn("Raft.Actors").Where(use => use.From.StartsWith("Stores/", StringComparison.Ordinal))
            .Concat(UsesIn("Raft.Persistence").Where(use => IsJournalMachine(use.File))).ToList();

        Assert.Contains(uses, use => use.To == "Runtime/Client");
        Assert.Contains(uses, use => IsJournalMachine(use.File));
        Nothing(uses.Where(use => use.To == "Hosting"));
        // Storage/State has the checked files for their own state.
        Nothing(uses.Where(use => use.To.Split('/') is ["Core", "Consensus" or "Driver" or "Recovery"]
                or ["Runtime", not ("Client" or "Settings" or "Threads")]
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

    /// <summary>The subfolders that have code.</summary>
    private static IEnumerable<string> FoldersIn(string folder) => Repository.Files(folder, ".cs")
        .Select(file => file.Path[(folder.Length + 1)..].Split('/')).Where(parts => parts.Length > 1)
        .Select(parts => parts[0]).Distinct();

    private static IEnumerable<string> DiagramOf(string project) =>
        File.ReadLines(Path.Combine(Repository.Root, "Raft.Actors", "DESIGN.md"))
            .SkipWhile(line => line != $"{project}/").Skip(1).TakeWhile(line => line.StartsWith(' '));

    /// <summary>The paths in a diagram that has a folder on each line, with its subfolders indented.</summary>
    private static IEnumerable<string> MapOf(string project)
    {
        var top = "";
        foreach (var line in DiagramOf(project))
        {
            var name = line.Split('/')[0].Trim();
            yield return line.StartsWith("    ", StringComparison.Ordinal) ? $"{top}/{name}" : top = name;
        }
    }

    /// <summary>The row of each folder in the diagram. The entry point is above all of them.</summary>
    private static Dictionary<string, int> LayersOfTheProgram() => DiagramOf("Raft.Host")
        .Select(line => line.Split("  ", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        .SelectMany((cells, row) => cells[1].Split(' ').Select(folder => (folder.TrimEnd('/'), row)))
        .Append((".", -1)).ToDictionary();

    /// <summary>A file that uses a file in another folder. The files beside the folders are in ".".</summary>
    private sealed record Use(string File, string Used)
    {
        public string From { get; } = FolderOf(File);

        public string To { get; } = FolderOf(Used);

        public override string ToString() => $"{File} uses {Used}";

        // The other wings have files of their own, which work together with their subfolders.
        private static string FolderOf(string path) => path.Split('/') switch
        {
            [_, ("Core" or "Runtime" or "Stores") and var wing, var room, _, ..] => $"{wing}/{room}",
            [_, var folder, _, ..] => folder,
            _ => ".",
        };
    }
}
