namespace Raft.Specs.Tidy;

/// <summary>The folders of the projects are the layers of the diagram in DESIGN.md.</summary>
public sealed class FolderSpecs
{
    [Theory]
    [InlineData("Raft.Actors")]
    [InlineData("Raft.Host")]
    public void Folders_have_no_cyclic_dependencies(string project) => Assert.Null(FolderGraph.Of(project).Cycle());

    [Theory]
    [InlineData("Raft.Actors")]
    [InlineData("Raft.Host")]
    public void Each_folder_is_in_a_layer_and_uses_no_layer_above_it(string project)
    {
        var (graph, layers) = (FolderGraph.Of(project), LayersOf(project));

        Assert.Equal(graph.Folders, layers.Keys.Order(StringComparer.Ordinal));
        Assert.DoesNotContain(graph.Uses, use => layers[use.To].Row < layers[use.From].Row);
    }

    [Fact]
    public void Applications_use_the_core_as_a_state_machine_of_a_user_does()
    {
        var layers = LayersOf("Raft.Actors");
        var uses = FolderGraph.Of("Raft.Actors").Uses.Where(use => layers[use.From].Name == "applications").ToList();

        Assert.Contains(uses, use => use.To == "Client");
        Assert.DoesNotContain(
            uses, use => layers[use.To].Name is "pure core" or "actors" && use.To is not ("Client" or "Storage"));
        // Of Storage they use only State/, the checked files for their own state.
        Assert.DoesNotContain(
            uses.Select(use => use.From).Distinct().SelectMany(from => Repository.Files($"Raft.Actors/{from}", ".cs")),
            file => file.Lines.Contains("using Raft.Actors.Storage;"));
    }

    [Fact]
    public void The_protocols_do_not_use_each_other() => Assert.DoesNotContain(
        FolderGraph.Of("Raft.Host").Uses, use => use is { From: "Http" or "Etcd", To: "Http" or "Etcd" });

    [Fact]
    public void A_cycle_is_reported_with_a_file_for_each_step()
    {
        var graph = FolderGraph.Of(
        [
            File("A/One.cs", "using P.B;", "namespace P.A;", "class One(Two two);"),
            File("B/C/Two.cs", "namespace P.B;", "class Two(Three three);"),
            File("A/Three.cs", "namespace P.B;", "class Three;"),
        ]);

        Assert.Equal("A (Two in One.cs) -> B (Three in Two.cs) -> A", graph.Cycle());
    }

    [Fact]
    public void A_type_in_a_comment_or_after_a_dot_is_not_a_dependency()
    {
        var graph = FolderGraph.Of(
        [
            File("Two.cs", "using P.C;", "namespace P;", "class Two(Three three);"),
            File("C/Three.cs", "namespace P.C;", "// Two of them", "class Three { string Text => X.Two + \"Two\"; }"),
        ]);

        Assert.Equal([(".", "C", "Three in Two.cs")], graph.Uses);
    }

    /// <summary>The rows of the diagram below the name of a project: a layer, and its folders.</summary>
    private static Dictionary<string, (int Row, string Name)> LayersOf(string project) =>
        System.IO.File.ReadLines(Path.Combine(Repository.Root, "Raft.Actors", "DESIGN.md"))
            .SkipWhile(line => line != $"{project}/").Skip(1).TakeWhile(line => line.StartsWith(' '))
            .Select(line => line.Split("  ", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            .SelectMany((cells, row) => cells[1].Split(' ').Select(folder => (folder.TrimEnd('/'), (row, cells[0]))))
            .ToDictionary();

    private static Source File(string path, params string[] lines) => new(path, lines);
}
