using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Raft.Actors.Machines;
using Raft.Specs.InProcess.Typed.Immutable;

namespace Raft.Specs.InProcess.Typed.Values.Storable;

/// <summary>Whatever type a user writes, a RaftMachine loses nothing of it.</summary>
public sealed class RandomTypeSpecs
{
    private const int LargeSize = 3000;         // more than the buffer of the reader holds

    [Fact]
    [Trait(SpecRun.Trait, SpecRun.All)]
    public void A_random_type_is_refused_at_startup_or_its_values_survive_a_restart()
    {
        var sources = Enumerable.Range(0, SpecRun.NightlySize(30, 600))
            .Select(seed => new RandomTypes(new Random(seed)).Next($"Seed{seed}")).ToList();
        var types = Compile(RandomTypes.Preamble + string.Concat(sources));

        var kept = sources.Index().Count(one => Survives(types.GetType($"Seed{one.Index}.Root")!, one.Index, one.Item));

        Assert.InRange(kept, sources.Count / 2, sources.Count - 1);
    }

    private static bool Survives(Type type, int seed, string source)
    {
        var objects = new RandomObjects(new Random(seed));
        var value = objects.Next(type, seed % 10 == 0 && !source.Contains("Chain") ? LargeSize : 4);
        try
        {
            var keeper = typeof(Keeper<>).MakeGenericType(type);
            var machine = (IMemoryMachine)Activator.CreateInstance(keeper, value, null)!;
            machine.Restore(Keeper.ImageOf(machine));
            Assert.True(RandomObjects.Print(value) == RandomObjects.Print(machine.State), $"It has changed: {source}");
            return true;
        }
        catch (TargetInvocationException refused) when (refused.InnerException is InvalidOperationException)
        {
            return false;
        }
        catch (UnrestorableStateException refused)
        {
            // Only a value shows these two. The node keeps its log then.
            Assert.True(
                refused.Message.Contains("Amount has another value") ? source.Contains("Rounded")
                    : refused.Message.Contains("depth") && objects.WentDeep,
                $"{refused.Message}: {source}");
            return false;
        }
    }

    private static Assembly Compile(string source)
    {
        var references = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => Path.GetFileName(path).StartsWith("System.", StringComparison.Ordinal))
            .Append(typeof(RaftMachine).Assembly.Location).Select(path => MetadataReference.CreateFromFile(path));
        using var code = new MemoryStream();
        var result = CSharpCompilation.Create(
            "RandomTypes", [CSharpSyntaxTree.ParseText(source)], references,
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary)).Emit(code);
        Assert.Empty(result.Diagnostics.Where(one => one.Severity == DiagnosticSeverity.Error));
        return Assembly.Load(code.ToArray());
    }
}
