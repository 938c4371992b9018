using System.Text;
using Akka.TestKit.Xunit2;
using Raft.Actors.Machines;

namespace Raft.Specs.InProcess.Typed.Mutable;

/// <summary>Reads objects of Akka's JSON with one release and then with another, and compares the readings.</summary>
public abstract class MemberBench : TestKit
{
    private protected const string Tea = """
        "Lines":["tea"]
        """;

    private protected const string Meal = """
        "Lines":["soup","bread"]
        """;

    private protected interface IRelease
    {
        static virtual int Vat => 19;

        /// <summary>Whether the classes of the defaults have one more property.</summary>
        static virtual bool IsWider => false;
    }

    private protected string? EditsOf<TRelease>(Type kind, string[] before, string[] after) =>
        EditsOf(kind.MakeGenericType(typeof(Rev1)), kind.MakeGenericType(typeof(TRelease)), before, after);

    /// <summary>Akka stores the name of a class, so the description gets the name of the second release.</summary>
    private protected string? EditsOf(Type first, Type second, string[] before, string[] after)
    {
        var name = (second.GenericTypeArguments.FirstOrDefault() ?? second).Name;
        var described = Encoding.Latin1.GetString(SinceDefaults.Unpack(AfterReading(first, before).DescribeTypes()!)!);
        var renamed = SinceDefaults.Pack(Encoding.Latin1.GetBytes(described.Replace("Rev1", name)))!;
        return AfterReading(second, after).ChangesSince(renamed).Edits;
    }

    private SinceDefaults AfterReading(Type type, string[] objects)
    {
        var format = AkkaFormat.Of(Sys);
        var missing = new MissingMembers(format);
        foreach (var members in objects)
        {
            var json = Encoding.UTF8.GetBytes($"{{{(type.GetProperty("Lines") is null ? "" : members)}}}\n");
            Assert.Equal("", format.Read(AkkaFormat.JsonId, "", json, type, Purpose.Stored, out var parts).Problem);
            missing.Applied(missing.ValuesIn(parts));
        }

        return SinceDefaults.Of(TypedBytes.For(typeof(Go), Sys, null), type, typeof(Go), missing)!;
    }

    private protected sealed class Rev1 : IRelease;

    private protected sealed class Rev2 : IRelease
    {
        public static bool IsWider => true;
    }

    private protected sealed class Rev3 : IRelease
    {
        public static int Vat => 21;
    }

    private protected sealed class Tag(string name)
    {
        public string Name { get; } = name;
    }

    private sealed record Go;
}
