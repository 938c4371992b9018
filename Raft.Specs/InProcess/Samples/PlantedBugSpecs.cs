using System.Runtime.Loader;
using Raft.Specs.Tools.Verbs;
using Raft.Testing;

namespace Raft.Specs.InProcess.Samples;

/// <summary>The sample in machines.md finds bugs in a state machine.</summary>
public sealed class PlantedBugSpecs
{
    [Fact]
    public void The_sample_in_the_manual_is_compiled_here()
    {
        var sample = EmbeddingSpecs.Text("BankSpecs.cs");
        var page = EmbeddingSpecs.Document("docs/machines.md");

        Assert.Contains($"```csharp\n{sample}```\n", page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("NoKey", "State.GetValueOrDefault(deposit.Account)", "State[deposit.Account]", "KeyNotFoundException")]
    [InlineData("Luck", "+ deposit.Amount", "+ Random.Shared.Next()", "Apply is not deterministic")]
    [InlineData("Minus", "+ deposit.Amount", "- deposit.Amount", "The invariant does not hold after Deposit")]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_planted_bug_is_found(string name, string original, string bug, string found)
    {
        var bank = EmbeddingSpecs.Text("Sample.cs");
        Assert.Contains(original, bank, StringComparison.Ordinal);
        var specs = Compile(bank.Replace(original, bug, StringComparison.Ordinal), name);

        var test = specs.GetType().GetMethods().Single(method => method.IsDefined(typeof(FactAttribute), false));
        var failure = Assert.Throws<RaftSimulationException>(test.CreateDelegate<Action>(specs));

        Assert.Contains(found, failure.Message, StringComparison.Ordinal);
    }

    /// <summary>Compiles the sample's specs with another state machine.</summary>
    private static object Compile(string bank, string name)
    {
        var compilation = Compiler.Compile(name, bank, EmbeddingSpecs.Text("BankSpecs.cs"));
        using var image = new MemoryStream();
        var emitted = compilation.Emit(image);
        Assert.True(emitted.Success, string.Join('\n', emitted.Diagnostics));
        image.Position = 0;
        var assembly = AssemblyLoadContext.Default.LoadFromStream(image);
        return Activator.CreateInstance(assembly.GetType("Shop.BankSpecs", throwOnError: true)!)!;
    }
}
